package main

import (
	"go/types"
	"reflect"
	"strings"
)

// api is all that a program can use of a module.
type api struct {
	Module string
	Names  map[string]declaration // the importable packages, and their exported names as PATH.NAME
	Types  map[typeID]*definition // the module's types that those names lead to, including internal and unexported ones
}

// typeID is PATH.NAME for the definition of a type, and never for an alias.
type typeID string

// kind says how a name can be used.
type kind string

const (
	kindPackage       kind = "package"
	kindConstant      kind = "constant"
	kindVariable      kind = "variable"
	kindFunction      kind = "function"
	kindType          kind = "type"
	kindField         kind = "field"
	kindPromotedField kind = "promoted field" // a struct literal cannot set it
	kindMethod        kind = "method"
	kindPointerMethod kind = "pointer method"
)

// declaration describes an exported name of a package, a field or a method.
type declaration struct {
	Kind  kind
	Type  expression
	Value string `json:",omitempty"` // of a constant that is not an integer
	Tags  string `json:",omitempty"` // the tags of a field that decide how it is stored
}

// definition describes a defined type.
type definition struct {
	Underlying   expression // only "struct" or "interface" if Members has the rest
	Members      map[string]declaration
	IsComparable bool
	IsOpen       bool // it is an interface that other packages can implement

	// Implements has the interfaces with unexported methods that the type implements, with kindPointerMethod if only its pointer does.
	// For other interfaces, that follows from Members.
	Implements map[typeID]kind `json:",omitempty"`
}

// storageTags are the keys of struct tags that determine the format of a file.
var storageTags = []string{"json", "yaml"}

// describer collects the API of a module.
type describer struct {
	api     *api
	reached map[typeID]*types.Named
}

func describe(module string, packages []*types.Package) *api {
	d := describer{
		api:     &api{Module: module, Names: make(map[string]declaration), Types: make(map[typeID]*definition)},
		reached: make(map[typeID]*types.Named),
	}
	for _, p := range packages {
		d.api.Names[p.Path()] = declaration{Kind: kindPackage}
		for _, name := range p.Scope().Names() {
			if object := p.Scope().Lookup(name); object.Exported() {
				d.api.Names[p.Path()+"."+name] = d.declare(object)
			}
		}
	}
	d.addImplementations()
	return d.api
}

func (d *describer) declare(object types.Object) declaration {
	declared := declaration{Type: d.express(object.Type())}
	switch object := object.(type) {
	case *types.Const:
		declared.Kind = kindConstant
		if basic := object.Type().Underlying().(*types.Basic); basic.Info()&types.IsInteger == 0 {
			declared.Value = object.Val().ExactString()
		}
	case *types.Var:
		declared.Kind = kindVariable
	case *types.Func:
		declared.Kind = kindFunction
	case *types.TypeName:
		declared.Kind = kindType
		if generic, ok := object.Type().(interface{ TypeParams() *types.TypeParamList }); ok {
			declared.Type = d.expressGeneric(generic.TypeParams(), object.Type())
		}
	}
	return declared
}

// reach returns the ID of a type, and describes the type if it belongs to the module.
func (d *describer) reach(named *types.Named) typeID {
	named = named.Origin()
	object := named.Obj()
	if object.Pkg() == nil { // error and comparable
		return typeID(object.Name())
	}

	id := typeID(object.Pkg().Path() + "." + object.Name())
	isOwn := strings.HasPrefix(object.Pkg().Path()+"/", d.api.Module+"/")
	if isOwn && d.reached[id] == nil {
		d.reached[id] = named // first, because a type may refer to itself
		d.api.Types[id] = d.define(named)
	}
	return id
}

func (d *describer) define(named *types.Named) *definition {
	defined := &definition{Members: make(map[string]declaration), IsComparable: types.Comparable(named)}
	switch underlying := named.Underlying().(type) {
	case *types.Struct:
		defined.Underlying.Shape = "struct"
		d.addFields(defined, named)
	case *types.Interface:
		defined.Underlying.Shape = "interface"
		if !underlying.IsMethodSet() {
			defined.Underlying = d.express(underlying)
		}
		defined.IsOpen = !isSealed(underlying)
	default:
		defined.Underlying = d.express(underlying)
	}

	// The methods of values come last, and replace the same methods of pointers.
	d.addMethods(defined, types.NewPointer(named), kindPointerMethod)
	d.addMethods(defined, named, kindMethod)
	return defined
}

func (d *describer) addMethods(defined *definition, receiver types.Type, k kind) {
	for method := range types.NewMethodSet(receiver).Methods() {
		if method.Obj().Exported() {
			defined.Members[method.Obj().Name()] = declaration{Kind: k, Type: d.express(method.Type())}
		}
	}
}

func (d *describer) addFields(defined *definition, named *types.Named) {
	tags := make(map[*types.Var]string)
	collectFields(named, tags)
	for field, tag := range tags {
		// A field of an embedded struct may be hidden or ambiguous.
		selected, path, _ := types.LookupFieldOrMethod(named, true, nil, field.Name())
		if !field.Exported() || selected != field {
			continue
		}
		declared := declaration{Kind: kindField, Type: d.express(field.Type()), Tags: storageTagsIn(tag)}
		if len(path) > 1 {
			declared.Kind = kindPromotedField
		}
		defined.Members[field.Name()] = declared
	}
}

// collectFields adds the fields of a struct and of the structs that it embeds to a map, with their tags.
func collectFields(t types.Type, tags map[*types.Var]string) {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	fields, ok := t.Underlying().(*types.Struct)
	if !ok {
		return
	}
	for i := range fields.NumFields() {
		field := fields.Field(i)
		_, isKnown := tags[field]
		tags[field] = fields.Tag(i)
		if field.Embedded() && !isKnown {
			collectFields(field.Type(), tags)
		}
	}
}

func storageTagsIn(tag string) string {
	var found []string
	for _, key := range storageTags {
		if value, ok := reflect.StructTag(tag).Lookup(key); ok {
			found = append(found, key+`:"`+value+`"`)
		}
	}
	return strings.Join(found, " ")
}

func isSealed(t *types.Interface) bool {
	for method := range t.Methods() {
		if !method.Exported() {
			return true
		}
	}
	return false
}

func (d *describer) addImplementations() {
	for interfaceID, candidate := range d.reached {
		sealed, ok := candidate.Underlying().(*types.Interface)
		if !ok || !isSealed(sealed) {
			continue
		}
		for id, named := range d.reached {
			switch {
			case named.TypeParams().Len() > 0: // types.Implements is not defined for it
			case types.Implements(named, sealed):
				d.api.Types[id].addInterface(interfaceID, kindMethod)
			case types.Implements(types.NewPointer(named), sealed):
				d.api.Types[id].addInterface(interfaceID, kindPointerMethod)
			}
		}
	}
}

func (d *definition) addInterface(id typeID, k kind) {
	if d.Implements == nil {
		d.Implements = make(map[typeID]kind)
	}
	d.Implements[id] = k
}
