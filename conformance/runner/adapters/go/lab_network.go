//go:build go1.25

package lockstep

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strconv"
	"strings"
	"time"
)

const (
	// labMinTimeout is well above a round trip in a healthy network, where no call may fail.
	labMinTimeout = 250 * time.Millisecond
	labMaxTimeout = 7 * time.Second
)

// labNetwork carries the calls of a cluster. Arguments and replies stay in this process, and the kit gets a description and a number.
// The nodes share it without a lock, because goroutines switch only where they block.
type labNetwork struct {
	values []reflect.Value
	// One stream serves all messages, because a new decoder compiles each type again.
	encoder *gob.Encoder
	decoder *gob.Decoder
}

// call replaces labrpc's Call.
func (network *labNetwork) call(n *labNode, to, method string, args, reply any) bool {
	if args == nil {
		panic(usageError("gob cannot carry nil as the arguments of " + method + callStack()))
	}
	n.lastActive = time.Now()
	request := network.store(reflect.ValueOf(args))
	var response string
	if to == n.world.Node {
		time.Sleep(time.Millisecond)
		response = network.handle(n, method, request)
	} else if n.world.CallWithin(labTimeout(), to, method, request, &response) != nil {
		return false
	}
	// As in labrpc, fields with a zero value do not overwrite those of a reply that is used again.
	network.copy(network.load(response), reflect.ValueOf(reply))
	return true
}

// labTimeout prefers short times, because labrpc reports a lost message soon, and only an unreachable server late.
func labTimeout() time.Duration {
	longest := labMaxTimeout
	if rand.N(2) == 0 {
		longest = time.Second
	}
	return labMinTimeout + rand.N(longest-labMinTimeout)
}

func (network *labNetwork) deliver(n *labNode, message Message) any {
	var request string
	message.Decode(&request)
	return network.handle(n, message.Method, request)
}

func (network *labNetwork) handle(n *labNode, method, request string) string {
	<-n.made
	handler := reflect.ValueOf(n.raft).MethodByName(method[strings.LastIndex(method, ".")+1:])
	if !handler.IsValid() || handler.Type().NumIn() != 2 || handler.Type().In(1).Kind() != reflect.Pointer {
		panic(usageError(fmt.Sprintf("the call %s has no exported handler that takes arguments and a pointer to a reply", method)))
	}
	args := network.load(request)
	// Since 2026, labrpc decodes the arguments as the handler's type, which may differ from the caller's.
	if wanted := handler.Type().In(0); !args.Type().AssignableTo(wanted) {
		converted := reflect.New(wanted)
		network.copy(args, converted)
		args = converted.Elem()
	}
	reply := reflect.New(handler.Type().In(1).Elem())
	handler.Call([]reflect.Value{args, reply})
	n.lastActive = time.Now()
	return network.store(reply)
}

// store keeps a copy of the value, and returns a text such as "{Term:1 Granted:true} #4".
func (network *labNetwork) store(value reflect.Value) string {
	copied := reflect.New(value.Type())
	network.copy(value, copied)
	network.values = append(network.values, copied.Elem())
	return string(labDescribe(nil, copied)) + " #" + strconv.Itoa(len(network.values))
}

func (network *labNetwork) load(text string) reflect.Value {
	number, _ := strconv.Atoi(text[strings.LastIndex(text, "#")+1:])
	return network.values[number-1]
}

func (network *labNetwork) copy(value, pointer reflect.Value) {
	encoder, decoder := network.encoder, network.decoder
	if encoder == nil {
		stream := &bytes.Buffer{}
		encoder, decoder = gob.NewEncoder(stream), gob.NewDecoder(stream)
	}
	// A failure may leave half a value in the stream, so the stream is kept only after a success.
	network.encoder = nil
	err := encoder.EncodeValue(value)
	if err == nil {
		err = decoder.DecodeValue(pointer)
	}
	if err != nil {
		// This is a bug of the solution and not of the adapter, because labrpc fails on the same value.
		panic(usageError(fmt.Sprintf("gob cannot carry %s: %v%s", value.Type(), err, callStack())))
	}
	network.encoder, network.decoder = encoder, decoder
}

// labDescribe is like the verb %+v, but follows pointers, shortens lists, and ignores the String methods of structs.
func labDescribe(text []byte, value reflect.Value) []byte {
	switch value.Kind() {
	case reflect.Invalid:
		return append(text, "nil"...)
	case reflect.Pointer, reflect.Interface:
		return labDescribe(text, value.Elem())
	case reflect.Int, reflect.Int32, reflect.Int64:
		return strconv.AppendInt(text, value.Int(), 10)
	case reflect.Struct:
		text = append(text, '{')
		for i := range value.NumField() {
			if field := value.Type().Field(i); field.IsExported() {
				text = append(append(text, field.Name...), ':')
				text = append(labDescribe(text, value.Field(i)), ' ')
			}
		}
		return append(bytes.TrimSuffix(text, []byte(" ")), '}')
	case reflect.Slice, reflect.Array:
		return labDescribeList(text, value)
	default:
		return fmt.Append(text, value)
	}
}

func labDescribeList(text []byte, list reflect.Value) []byte {
	const shown = 2
	if list.Type().Elem().Kind() == reflect.Uint8 {
		return fmt.Appendf(text, "[%d bytes]", list.Len())
	}
	text = append(text, '[')
	for i := range min(list.Len(), shown) {
		text = append(labDescribe(text, list.Index(i)), ' ')
	}
	if list.Len() > shown {
		text = fmt.Appendf(text, "and %d more", list.Len()-shown)
	}
	return append(bytes.TrimSuffix(text, []byte(" ")), ']')
}
