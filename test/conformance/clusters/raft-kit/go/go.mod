module lockstep/kit-tests

go 1.25

require lockstep v0.0.0

replace lockstep => ../../../../../conformance/runner/adapters/go
