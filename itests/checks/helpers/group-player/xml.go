package main

import (
	"encoding/xml"
	"slices"
)

type element struct {
	XMLName  xml.Name
	Text     string     `xml:",chardata"`
	Children []*element `xml:",any"`
}

func parse(text string) *element {
	root := &element{}
	check(xml.Unmarshal([]byte(text), root))
	return root
}

func (e *element) String() string { return string(must(xml.Marshal(e))) }

// at returns an empty element if there is none at that path.
func (e *element) at(path ...string) *element {
	if len(path) == 0 {
		return e
	}
	for _, child := range e.Children {
		if child.XMLName.Local == path[0] {
			return child.at(path[1:]...)
		}
	}
	return &element{}
}

func (e *element) keep(wanted func(*element) bool) {
	e.Children = slices.DeleteFunc(e.Children, func(child *element) bool { return !wanted(child) })
}

func (e *element) remove(names ...string) {
	e.keep(func(child *element) bool { return !slices.Contains(names, child.XMLName.Local) })
}
