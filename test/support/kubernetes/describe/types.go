package main

import (
	"reflect"
	"strings"

	admissionv1 "k8s.io/api/admission/v1"
	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes/scheme"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
)

// A type is a list of fields, each written as "name type flags tag". The name is the JSON name, or "" if inlined.
// The flags are p (pointer), o (omitempty), z (omitzero) and i (inlined). The protobuf tag is optional.
var types = map[string][]string{}

// These types have custom marshalers, so their fields do not describe their JSON.
var opaque = map[string]bool{
	"io.k8s.apimachinery.pkg.api.resource.Quantity": true, "io.k8s.apimachinery.pkg.util.intstr.IntOrString": true,
	"io.k8s.apimachinery.pkg.apis.meta.v1.Time": true, "io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime": true,
	"io.k8s.apimachinery.pkg.apis.meta.v1.Duration": true, "io.k8s.apimachinery.pkg.apis.meta.v1.FieldsV1": true,
	"io.k8s.apimachinery.pkg.runtime.RawExtension": true,
}

// idOf returns a type's OpenAPI name, which stays the same when the type moves to another Go module.
func idOf(t reflect.Type) string {
	// A type without a name of its own inherits the method of an embedded one.
	if named, ok := reflect.New(t).Interface().(interface{ OpenAPIModelName() string }); ok && strings.HasSuffix(named.OpenAPIModelName(), "."+t.Name()) {
		return named.OpenAPIModelName()
	}
	path := strings.TrimPrefix(t.PkgPath(), "k8s.io/")
	return "io.k8s." + strings.ReplaceAll(path, "/", ".") + "." + t.Name()
}

func expression(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Pointer:
		return expression(t.Elem())
	case reflect.Slice:
		if t.Elem().Kind() == reflect.Uint8 {
			return "bytes"
		}
		if t.Name() != "" {
			visit(t)
		}
		// A named slice that encodes itself is a message of its own in protobuf: { items: 1 }.
		if _, encodes := t.MethodByName("Marshal"); encodes && t.Elem().Kind() == reflect.String {
			return "items"
		}
		return "[]" + expression(t.Elem())
	case reflect.Map:
		return "map:" + expression(t.Elem())
	case reflect.Struct:
		visit(t)
		return idOf(t)
	case reflect.Interface:
		return "any"
	default:
		return t.Kind().String()
	}
}

func visit(t reflect.Type) {
	id := idOf(t)
	if _, done := types[id]; done {
		return
	}
	types[id] = []string{}
	if opaque[id] || t.Kind() != reflect.Struct {
		return
	}
	list := []string{}
	for i := 0; i < t.NumField(); i++ {
		f := t.Field(i)
		if !f.IsExported() {
			continue
		}
		parts := strings.Split(f.Tag.Get("json"), ",")
		if parts[0] == "-" {
			continue
		}
		flags := ""
		if f.Type.Kind() == reflect.Pointer {
			flags += "p"
		}
		inline := f.Anonymous && parts[0] == ""
		for _, option := range parts[1:] {
			switch option {
			case "omitempty":
				flags += "o"
			case "omitzero":
				flags += "z"
			case "inline":
				inline = true
			}
		}
		if inline {
			flags += "i"
		}
		tag := ""
		if p := strings.Split(f.Tag.Get("protobuf"), ","); len(p) > 1 {
			tag = p[1]
		}
		list = append(list, strings.Join([]string{parts[0], expression(f.Type), flags, tag}, " "))
	}
	types[id] = list
}

// describeTypes returns what only the Go types know: the order of the fields, and which are pointers, optional or inlined.
func describeTypes() map[string][]string {
	add := func(s *runtime.Scheme, f func(*runtime.Scheme) error) {
		if err := f(s); err != nil {
			panic(err)
		}
	}
	s := scheme.Scheme
	add(s, apiextensionsv1.AddToScheme)
	add(s, apiregistrationv1.AddToScheme)
	add(s, apidiscoveryv2.AddToScheme)
	add(s, admissionv1.AddToScheme)
	for _, t := range s.AllKnownTypes() {
		if strings.HasPrefix(t.PkgPath(), "k8s.io/") {
			visit(t)
		}
	}
	for _, extra := range []any{metav1.Table{}, metav1.PartialObjectMetadata{}, metav1.PartialObjectMetadataList{}, runtime.Unknown{}, schema.GroupVersion{}, version.Info{}} {
		visit(reflect.TypeOf(extra))
	}
	return types
}
