source: https://github.com/NVIDIA/k8s-device-plugin/issues/348
symptom: A pod that needs a GPU stays Pending, although no other pod uses one.
cause: No device plugin advertises nvidia.com/gpu, so no node has that resource.
objects:
  Pod/trainer: { container: { resources: { limits: { nvidia.com/gpu: "1" } } } }
expect:
  - 'nvidia\.com/gpu'
  - '[Dd]evice[ -]plugin|advertis|\b[Nn]o node (has|offers|provides|reports|lists) (any |the (extended )?resource |an? )?"?nvidia|\bnone\b|(has|have|offers?|most|allocatable( is)?) 0\b(?!/)'
