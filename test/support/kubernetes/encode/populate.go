package main

import (
	"hash/crc32"
	"reflect"
	"slices"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// populate sets every field below value. Each value is derived from the name of its field, so the output is reproducible and a
// codec that swaps two fields fails. The parents are the struct types that enclose the value.
func populate(value reflect.Value, name string, parents []reflect.Type) {
	number := int64(crc32.ChecksumIEEE([]byte(name))%9999 + 1)
	if populateSpecial(value.Addr().Interface(), name, number) {
		return
	}
	switch kind := value.Kind(); {
	case kind == reflect.Struct:
		// The schema of a CRD contains itself. The nested schemas stay empty.
		if slices.Contains(parents, value.Type()) {
			return
		}
		for field, member := range value.Fields() {
			if field.IsExported() {
				populate(member, field.Name, append(parents, value.Type()))
			}
		}
	case kind == reflect.Pointer:
		value.Set(reflect.New(value.Type().Elem()))
		populate(value.Elem(), name, parents)
	case kind == reflect.Slice:
		value.Set(reflect.Append(value, populated(value.Type().Elem(), name, parents)))
	case kind == reflect.Map:
		value.Set(reflect.MakeMap(value.Type()))
		value.SetMapIndex(populated(value.Type().Key(), "key", parents), populated(value.Type().Elem(), name, parents))
	case kind == reflect.String:
		value.SetString("my-" + name)
	case kind == reflect.Bool:
		value.SetBool(true)
	case value.CanFloat():
		value.SetFloat(float64(number) + 0.25)
	default:
		value.SetInt(number)
	}
}

func populated(of reflect.Type, name string, parents []reflect.Type) reflect.Value {
	value := reflect.New(of).Elem()
	populate(value, name, parents)
	return value
}

// populateSpecial sets the types that have their own encoding, and returns false for all other types.
func populateSpecial(pointer any, name string, number int64) bool {
	moment := time.Date(2026, 1, 1, 0, 0, int(number), 0, time.UTC)
	switch value := pointer.(type) {
	case *metav1.TypeMeta:
		// It stays empty, because protobuf does not store the kind of a nested object.
	case *[]byte:
		*value = []byte(name)
	case *metav1.Time:
		value.Time = moment
	case *metav1.MicroTime:
		value.Time = moment.Add(time.Duration(number) * time.Microsecond)
	case *metav1.FieldsV1:
		value.SetRawString(`{"f:spec":{}}`)
	case *resource.Quantity:
		*value = *resource.NewMilliQuantity(number, resource.DecimalSI)
	case *intstr.IntOrString:
		*value = []intstr.IntOrString{intstr.FromInt32(int32(number)), intstr.FromString(name)}[number%2]
	case *runtime.RawExtension:
		value.Raw = []byte(`{"apiVersion":"example.org/v1","kind":"Widget","size":3}`)
	case *apiextensionsv1.JSON:
		value.Raw = []byte(`{"size":3}`)
	// JSON can hold only one member of these two unions.
	case *apiextensionsv1.JSONSchemaPropsOrArray:
		value.Schema = &apiextensionsv1.JSONSchemaProps{Type: "string"}
	case *apiextensionsv1.JSONSchemaPropsOrStringArray:
		value.Property = []string{name}
	default:
		return false
	}
	return true
}
