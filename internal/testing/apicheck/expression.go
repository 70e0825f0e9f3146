package main

import (
	"fmt"
	"go/types"
	"strings"
)

// expression is a type without the names of parameters and without aliases. Defined types are listed apart, because they may move.
type expression struct {
	Shape string   // such as "func(int, []@) (@)"
	Named []typeID `json:",omitempty"` // one for each placeholder
}

// placeholder stands for a defined type in a shape.
const placeholder = "@"

func (e expression) String() string {
	text := e.Shape
	for _, id := range e.Named {
		text = strings.Replace(text, placeholder, string(id), 1)
	}
	return text
}

func (d *describer) express(t types.Type) expression { return d.expressGeneric(nil, t) }

func (d *describer) expressGeneric(parameters *types.TypeParamList, t types.Type) expression {
	w := typeWriter{reach: d.reach}
	w.writeTypeParameters(parameters)
	w.writeType(t)
	return w.result
}

// typeWriter builds an expression.
type typeWriter struct {
	reach  func(*types.Named) typeID
	result expression
}

func (w *typeWriter) printf(format string, args ...any) {
	w.result.Shape += fmt.Sprintf(format, args...)
}

func (w *typeWriter) writeType(t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		w.printf("%s", types.Typ[t.Kind()]) // byte is uint8
	case *types.TypeParam:
		w.printf("T%d", t.Index())
	case *types.Named:
		w.writeNamed(t)
	case *types.Pointer:
		w.writeAfter("*", t.Elem())
	case *types.Slice:
		w.writeAfter("[]", t.Elem())
	case *types.Array:
		w.writeAfter(fmt.Sprintf("[%d]", t.Len()), t.Elem())
	case *types.Map:
		w.writeAfter("map[", t.Key())
		w.writeAfter("]", t.Elem())
	case *types.Chan:
		w.writeAfter(channelPrefixes[t.Dir()]+"(", t.Elem())
		w.printf(")")
	case *types.Signature:
		w.writeSignature(t)
	case *types.Struct:
		w.writeStruct(t)
	case *types.Interface:
		w.writeInterface(t)
	case *types.Union:
		w.writeUnion(t)
	default:
		panic(fmt.Sprintf("apicheck cannot describe %s, which is a %T", t, t))
	}
}

var channelPrefixes = map[types.ChanDir]string{types.SendRecv: "chan", types.SendOnly: "chan<-", types.RecvOnly: "<-chan"}

func (w *typeWriter) writeAfter(prefix string, t types.Type) {
	w.printf("%s", prefix)
	w.writeType(t)
}

// writeList writes n elements between two brackets.
func (w *typeWriter) writeList(opening, closing string, n int, writeElement func(i int)) {
	w.printf("%s", opening)
	for i := range n {
		if i > 0 {
			w.printf(", ")
		}
		writeElement(i)
	}
	w.printf("%s", closing)
}

func (w *typeWriter) writeNamed(t *types.Named) {
	w.printf(placeholder)
	w.result.Named = append(w.result.Named, w.reach(t))
	if t.TypeParams().Len() == 0 {
		return
	}

	// A generic type is written as if its own parameters were its arguments, so that it equals a generic alias of it.
	w.writeList("[", "]", t.TypeParams().Len(), func(i int) {
		if t.TypeArgs().Len() == 0 {
			w.writeType(t.TypeParams().At(i))
		} else {
			w.writeType(t.TypeArgs().At(i))
		}
	})
}

func (w *typeWriter) writeTypeParameters(parameters *types.TypeParamList) {
	if parameters.Len() == 0 {
		return
	}
	w.writeList("[", "]", parameters.Len(), func(i int) {
		w.writeAfter(fmt.Sprintf("T%d ", i), parameters.At(i).Constraint())
	})
}

func (w *typeWriter) writeSignature(t *types.Signature) {
	w.printf("func")
	w.writeTypeParameters(t.TypeParams())
	w.writeList("(", ")", t.Params().Len(), func(i int) {
		parameter := t.Params().At(i).Type()
		if t.Variadic() && i == t.Params().Len()-1 {
			w.writeAfter("...", parameter.(*types.Slice).Elem())
		} else {
			w.writeType(parameter)
		}
	})
	if t.Results().Len() > 0 {
		w.writeList(" (", ")", t.Results().Len(), func(i int) { w.writeType(t.Results().At(i).Type()) })
	}
}

// writeStruct writes a struct without a name. Users can write the same type, so any difference matters.
func (w *typeWriter) writeStruct(t *types.Struct) {
	w.writeList("struct{", "}", t.NumFields(), func(i int) {
		field := t.Field(i)
		if field.Embedded() {
			w.printf("embedded ")
		}
		w.writeAfter(field.Name()+" ", field.Type())
		if t.Tag(i) != "" {
			w.printf(" `%s`", t.Tag(i))
		}
	})
}

func (w *typeWriter) writeInterface(t *types.Interface) {
	w.writeList("interface{", "}", t.NumMethods(), func(i int) {
		w.writeAfter(t.Method(i).Name()+" ", t.Method(i).Type())
	})
	if !t.IsMethodSet() {
		w.writeList(" of (", ")", t.NumEmbeddeds(), func(i int) { w.writeType(t.EmbeddedType(i)) })
	}
}

func (w *typeWriter) writeUnion(t *types.Union) {
	w.writeList("union(", ")", t.Len(), func(i int) {
		if t.Term(i).Tilde() {
			w.printf("~")
		}
		w.writeType(t.Term(i).Type())
	})
}
