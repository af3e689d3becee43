/** The steps of scripts written for kind, which an ordinary user runs with `quorate-kind` and Docker. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../../src/base/testdata/free-ports.js'
import { borrowed } from '../../../src/local/providers/hosts/software/programs.js'
import { demoImage } from '../../../src/manifests/images.js'
import { describeLaptop, soon } from '../../support/engine/as-user.js'
import { baseImage } from '../../support/engine/base-image.js'
import { pushBusybox } from '../../support/hosts/registry.js'

/** The engine has its own /run, as a VM does. */
const inVm = '/run/kind-test'

describeLaptop('docker', 'scripts for kind', (laptop) => {
  const sh = async (script: string, input?: string) => (await laptop.user.must('sh', ['-ec', script], { input })).trim()
  const networks = async () => (await sh('docker network ls --format {{.Name}}')).split('\n')

  /** Returns the command's warnings. */
  async function create(config: object): Promise<string[]> {
    const input = JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', ...config })
    const output = await sh('QUORATE_DRIVER=docker quorate-kind create cluster --config=- 2>&1', input)
    return output.match(/^Warning.*/gm) ?? []
  }

  /** Returns the API's readiness as a new container sees it. Without tls-server-name, the certificate must have the server's name. */
  async function readinessWith(kubeconfig: string, node: string): Promise<string> {
    const image = await sh(`docker inspect --format {{.Image}} ${node}`)
    const script = `grep -v tls-server-name > /config; ${borrowed.kubectl} --kubeconfig /config --request-timeout 10s get --raw /readyz`
    return sh(`docker run --rm -i --network kind ${image} sh -c '${script}'`, kubeconfig)
  }

  describe('in a network that kind has left behind', () => {
    let registryPort: number
    let warnings: string[]

    beforeAll(async () => {
      registryPort = await freePort()
      const settings = { version: 0.1, storage: { inmemory: {} }, http: { addr: ':5000' } }
      writeFileSync(join(laptop.user.home, 'registry.yml'), JSON.stringify(settings))
      await sh(`docker network create kind
        docker run -d --name kind-registry -p 127.0.0.1:${registryPort}:5000 -v ${inVm}:/vm -v "$PWD/registry.yml:/config.yml" \
          -v "$(command -v docker-registry):/registry:ro" ${baseImage} /registry serve /config.yml
        docker exec kind-registry sh -c 'echo from the VM > /vm/file'`)
      const registry = 'plugins."io.containerd.grpc.v1.cri".registry'
      warnings = await create({
        containerdConfigPatches: [
          `[${registry}]\nconfig_path = "/etc/own-certs.d"`,
          `[${registry}.mirrors."localhost:5999"]\nendpoint = ["http://kind-registry:5000"]`,
          'plugins."io.containerd.grpc.v1.cri".device_ownership_from_security_context = true',
        ],
        nodes: [
          { role: 'control-plane', extraPortMappings: [{ containerPort: 30_080 }] },
          {
            role: 'worker',
            extraPortMappings: [
              { containerPort: 80, hostPort: 80 },
              { containerPort: 53, protocol: 'UDP' },
            ],
            extraMounts: [
              { hostPath: './my data', containerPath: '/data' },
              { hostPath: './my data', containerPath: '/read-only', readOnly: true, propagation: 'HostToContainer' },
              { hostPath: `${inVm}/file`, containerPath: '/var/run/file' },
              { hostPath: '/usr/share/zoneinfo/Etc/UTC', containerPath: '/etc/localtime', readOnly: true },
            ],
          },
        ],
      })
    })

    it("honors the whole file, and has kind's names and tools", async () => {
      expect(warnings).toEqual([])
      expect(await sh('quorate-kind get nodes')).toBe('kind-control-plane\nkind-worker')
      expect(await sh('docker exec kind-control-plane kubectl get nodes -o name')).toBe('node/kind-control-plane\nnode/kind-worker')
      expect(await sh('docker exec kind-control-plane crictl ps')).toContain('kube-apiserver')
      expect(await sh('docker exec kind-worker ctr -n k8s.io images ls -q')).toContain(demoImage)
    })

    it("has the labels that kind's clients look for, and the patched containerd", async () => {
      const roles = await sh(`docker ps --filter label=io.x-k8s.kind.cluster=kind --format '{{.Label "io.x-k8s.kind.role"}}' | sort`)
      expect(roles).toBe('control-plane\nexternal-load-balancer\nworker')
      expect(await sh('docker exec kind-worker crictl info')).toContain('"device_ownership_from_security_context": true')
    })

    it("mounts paths of this machine and of the engine's VM", async () => {
      expect(await sh(`echo hello > 'my data/in'; docker exec kind-worker cp /read-only/in /data/out; cat 'my data/out'`)).toBe('hello')
      await expect(sh('docker exec kind-worker touch /read-only/in')).rejects.toThrow('Read-only file system')
      expect(await sh('docker exec kind-worker cat /var/run/file')).toBe('from the VM')
      await expect(sh('docker exec kind-worker touch /etc/localtime')).rejects.toThrow('Read-only file system')
      expect(existsSync(inVm)).toBe(false)
    })

    it('publishes a hostPort and a NodePort on loopback', async () => {
      const containers = [{ name: 'web', image: demoImage, ports: [{ containerPort: 80, hostPort: 80 }] }]
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', labels: { app: 'web' } }, spec: { containers } }
      await sh('kubectl create -f -; kubectl create service nodeport web --tcp 80 --node-port 30080', JSON.stringify(pod))
      expect(await sh('docker port kind-worker 53/udp')).toMatch(/^127\.0\.0\.1:\d+$/)
      // The poll's own timeout does not end an attempt that hangs.
      const page = async (address: string) => (await fetch(`http://${address}`, { signal: AbortSignal.timeout(5_000) })).text()
      for (const address of ['127.0.0.1:80', await sh('docker port kind-control-plane 30080')])
        await expect.poll(() => page(address), soon).toBe('web\n')
    })

    it('pulls from a registry container, through a hosts.toml or a patch', async () => {
      await pushBusybox(`http://127.0.0.1:${registryPort}/v2/app`, 'dev')
      const directory = `/etc/containerd/certs.d/localhost:${registryPort}`
      await sh(`docker network connect kind kind-registry
        docker exec kind-worker mkdir -p ${directory}
        echo '[host."http://kind-registry:5000"]' | docker exec -i kind-worker cp /dev/stdin ${directory}/hosts.toml`)
      for (const port of [registryPort, 5999]) {
        await sh(`kubectl run from-${port} --restart Never --image localhost:${port}/app:dev -- nslookup -type=a kind-registry.`)
        await expect.poll(() => sh(`kubectl logs from-${port}`), soon).toMatch(/Name:\s+kind-registry/)
      }
    })

    it('loads an image from the engine into the named nodes', async () => {
      await sh('tar -c registry.yml | docker import - kind-test:dev; quorate-kind load docker-image kind-test:dev --nodes kind-worker')
      expect(await sh('docker exec kind-worker crictl images')).toContain('docker.io/library/kind-test')
      expect(await sh('docker exec kind-control-plane crictl images')).not.toContain('kind-test')
    })

    it('skips an image that the nodes have, but not a new tag or a changed image', async () => {
      const load = (image: string) => sh(`quorate-kind load docker-image ${image} --nodes kind-worker --nodes kind-control-plane 2>&1`)
      const imageOnWorker = (image: string) => sh(`docker exec kind-worker crictl inspecti ${image} | grep '"id"'`)
      expect(await load('kind-test:dev')).toContain('Loaded')
      await expect.poll(() => load('kind-test:dev'), soon).toContain('The nodes already have docker.io/library/kind-test:dev.')
      const first = await imageOnWorker('kind-test:dev')
      await sh("docker tag kind-test:dev kind-test:old; tar -c 'my data' | docker import - kind-test:dev")
      expect(await load('kind-test:old kind-test:dev')).not.toContain('already')
      await expect.poll(() => imageOnWorker('kind-test:old'), soon).toBe(first)
      await expect.poll(() => imageOnWorker('kind-test:dev'), soon).not.toBe(first)
      await sh('docker rmi kind-test:dev kind-test:old')
    })

    it('serves other containers at kind-control-plane', async () => {
      const kubeconfig = await sh('quorate-kind get kubeconfig --internal')
      expect(kubeconfig).toContain('https://kind-control-plane:6443')
      expect(await readinessWith(kubeconfig, 'kind-worker')).toBe('ok')
    })

    it('exports the logs of nodes and pods', async () => {
      await sh('quorate-kind export logs logs')
      expect(await sh('cat logs/kind-worker/journal.log')).toContain('containerd')
      expect(await sh('ls logs/kind-control-plane/pods')).toContain('kube-apiserver')
      const files = 'containerd.log images.log inspect.json kubelet.log kubernetes-version.txt serial.log'
      await sh(`cd logs/kind-worker; for file in ../docker-info.txt ../kind-version.txt ${files}; do test -s $file; done`)
      expect(await sh('ls logs/kind-worker/containers')).toContain('web_default_web-')
    })

    it('rejects a pod subnet in the range of the network', async () => {
      const range = await sh(`docker network inspect kind --format '{{(index .IPAM.Config 0).Subnet}}'`)
      await expect(create({ name: 'other', networking: { podSubnet: range.replace(/\d+$/, '24') } })).rejects.toThrow(
        "overlaps the pods' network",
      )
      expect(await sh('quorate-kind get clusters')).toBe('kind')
    })

    it('deletes only its own containers', async () => {
      await sh('quorate-kind delete cluster')
      expect(await sh('docker ps --all --filter network=kind --format {{.Names}}')).toBe('kind-registry')
      expect(await networks()).toContain('kind')
    })

    afterAll(() => sh('quorate-kind delete cluster; docker rm --force kind-registry; docker network rm kind'))
  })

  it('runs a compact node in the engine without any flag or variable', async () => {
    onTestFinished(async () => void (await sh('quorate-kind delete cluster --name plain')))
    await sh('quorate-kind create cluster --name plain; quorate-kind export logs plain --name plain')
    expect(await sh('docker exec plain-control-plane crictl ps')).not.toContain('kube-apiserver')
    expect(await sh('cat plain/plain-control-plane/containers/kube-apiserver-*.log')).toMatch(/ std(out|err) F /)
  })

  describe('in a network that Quorate creates', () => {
    beforeAll(() => create({ name: 'ha', nodes: [{}, {}, {}] }))

    afterAll(() => sh('quorate-kind delete cluster --name ha'))

    it("rejects an apiServerAddress that the engine's machine lacks", async () => {
      const creating = create({ name: 'elsewhere', networking: { apiServerAddress: '192.0.2.77' } })
      await expect(creating).rejects.toThrow('the engine cannot listen on 192.0.2.77')
    })

    it("gives a node the address that the engine reports, and kind's provider ID", async () => {
      expect(await sh('kubectl get node ha-control-plane3 -o jsonpath={.spec.providerID}')).toBe('kind://docker/ha/ha-control-plane3')
      const address = await sh('docker inspect --format {{.NetworkSettings.Networks.kind.IPAddress}} ha-control-plane3')
      expect((await sh('kubectl get node ha-control-plane3 -o wide')).split(/\s+/)).toContain(address)
    })

    it('serves other containers while a control plane node is off', async () => {
      await sh('docker kill ha-control-plane')
      const kubeconfig = await sh('quorate-kind export kubeconfig --name ha --internal --kubeconfig internal.conf; cat internal.conf')
      expect(kubeconfig).toContain('https://ha-external-load-balancer:6443')
      await expect.poll(() => readinessWith(kubeconfig, 'ha-control-plane2'), soon).toBe('ok')
    })

    it('lists the cluster until its volumes are removed too', async () => {
      await sh('docker rm --force $(docker ps --all --quiet --filter label=io.x-k8s.kind.cluster=ha)')
      expect(await sh('quorate-kind get clusters')).toBe('ha')
      await sh('docker volume rm $(docker volume ls --quiet --filter name=ha-control-plane)')
      expect(await sh('quorate-kind get clusters')).toBe('')
    })

    it('leaves a real kind cluster of the same name alone', async () => {
      await sh(`docker create --name ha-control-plane --label io.x-k8s.kind.cluster=ha ${baseImage} true`)
      await expect(create({ name: 'ha' })).rejects.toThrow('does not belong to this cluster')
      expect(await sh('quorate-kind delete cluster --name ha; docker rm ha-control-plane')).toBe('ha-control-plane')
    })

    it('keeps the network after the last cluster', async () => {
      await sh('quorate-kind delete cluster --name ha')
      expect(await networks()).toContain('kind')
    })
  })
})
