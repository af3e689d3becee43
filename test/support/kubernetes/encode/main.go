// Command encode prints a fully populated object of each given kind, as Kubernetes encodes it in JSON, YAML and protobuf.
// Each argument is an API version and a kind, such as apps/v1/Deployment.
package main

import (
	"encoding/json"
	"os"
	"path"
	"reflect"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	jsonserializer "k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
)

type encodings struct {
	Name     string `json:"name"`
	JSON     string `json:"json"`
	YAML     string `json:"yaml"`
	Protobuf []byte `json:"protobuf"`
}

func encode(name string) encodings {
	kind := schema.FromAPIVersionAndKind(path.Dir(name), path.Base(name))
	object, err := scheme.Scheme.New(kind)
	utilruntime.Must(err)
	populate(reflect.ValueOf(object).Elem(), kind.Kind, nil)
	object.GetObjectKind().SetGroupVersionKind(kind)
	text := func(options jsonserializer.SerializerOptions) string {
		return runtime.EncodeOrDie(jsonserializer.NewSerializerWithOptions(nil, nil, nil, options), object)
	}
	return encodings{
		Name:     name,
		JSON:     text(jsonserializer.SerializerOptions{Pretty: true}),
		YAML:     text(jsonserializer.SerializerOptions{Yaml: true}),
		Protobuf: []byte(runtime.EncodeOrDie(protobuf.NewSerializer(nil, nil), object)),
	}
}

func main() {
	groups := runtime.NewSchemeBuilder(apiextensionsv1.AddToScheme, apiregistrationv1.AddToScheme)
	utilruntime.Must(groups.AddToScheme(scheme.Scheme))
	var objects []encodings
	for _, name := range os.Args[1:] {
		objects = append(objects, encode(name))
	}
	utilruntime.Must(json.NewEncoder(os.Stdout).Encode(objects))
}
