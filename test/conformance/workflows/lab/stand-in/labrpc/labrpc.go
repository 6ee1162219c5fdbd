// Package labrpc has only the shape of the course's package.
package labrpc

type ClientEnd struct{}

func (*ClientEnd) Call(string, interface{}, interface{}) bool { return false }
