package malote

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"time"
)

// TestStoreSagas stores the service's sagas in a test database, so that they can start without a sidecar. Nothing
// advances them.
func (s *Service[Tx]) TestStoreSagas(ctx context.Context) error {
	for _, document := range s.sagas {
		if err := s.queryJSON(ctx, new(bool), "SELECT malote.test_saga($1::text, $2::text)::text", s.name, string(document)); err != nil {
			return err
		}
	}
	return nil
}

// Check returns the problems that `malote saga check` finds. It runs $MALOTE, or malote on the PATH, and needs no server.
func (s Saga[S]) Check(ctx context.Context) error {
	built := s.build()
	_, err := maloteSaga(ctx, built.document, "check", "-")
	if err != nil && len(built.warnings) > 0 {
		// The command cannot see omitempty, so it advises only a "?".
		return errors.Join(err, errors.New(strings.Join(built.warnings, "\n")))
	}
	return err
}

// A Scenario holds a saga's inputs on virtual time. Each method returns a new one, so tests can share a beginning.
type Scenario[S any] struct {
	saga   Saga[S]
	state  S
	script []object
}

// A ScenarioResult describes a saga after a scenario's last input.
type ScenarioResult[S any] struct {
	Status    SagaStatus
	Reason    string
	State     S
	Sent      []Message // all commands in order, except empty compensations
	Published []Message
	Waiting   []string // the steps that are pending or stuck, by name
}

// Scenario begins a test of the saga with this state.
func (s Saga[S]) Scenario(state S) Scenario[S] { return Scenario[S]{s, state, []object{}} }

// Reply answers the step that awaits this type.
func (s Scenario[S]) Reply(reply Message) Scenario[S] { return s.ReplyTo("", reply) }

// ReplyTo selects among several steps that await this type.
func (s Scenario[S]) ReplyTo(step string, reply Message) Scenario[S] {
	return s.then(object{"reply": reply.MessageType(), "payload": constant(bodyOf(reply))}.with(object{"step": step}))
}

// Done answers a function, which does not run, with a value of its result type, or nil if it has no changes. The step
// is "NAME", or "NAME.undo" for its compensation, followed by "#PART" if needed. A [Func] without an Undo has an empty
// compensation, which needs no answer. An [If] is "NAME.when", and takes Fields{"holds": true}, or false.
func (s Scenario[S]) Done(step string, result any) Scenario[S] {
	f, step := s.function(step)
	if f.role == asCondition {
		var answer verdict
		require(unmarshal(string(constant(result)), &answer) == nil, `the condition %s needs Fields{"holds": true}, or false`, f.step)
		result = answer
	}
	result = cmp.Or[any](result, None{})
	require(reflect.TypeOf(result) == reflect.TypeOf(f.output), "the function of %s returns %T, not %T", f.command.Type, f.output, result)
	return s.ReplyTo(step, withBody(f.Replies().Done, result))
}

// Refuse is [Scenario.Done] for a function that refuses.
func (s Scenario[S]) Refuse(step, reason string) Scenario[S] {
	f, step := s.function(step)
	return s.ReplyTo(step, withBody(f.Replies().Refused, refusal{reason}))
}

// function also returns the step for ReplyTo. Only a part needs one, since each function has its own reply types.
func (s Scenario[S]) function(step string) (function, string) {
	name, part, hasPart := strings.Cut(step, "#")
	f, ok := s.saga.build().functions[stepType(s.saga.Name, name)]
	require(ok && f.role != asEnd && f.renamed == "", "the saga %s has no function %q; use Reply for a command", s.saga.Name, name)
	if !hasPart {
		return f, ""
	}
	return f, strings.TrimSuffix(name, ".undo") + "#" + part
}

// Signal sends a signal.
func (s Scenario[S]) Signal(signal Message) Scenario[S] {
	return s.then(object{"signal": signal.MessageType(), "payload": constant(signal)})
}

// Advance lets time pass, which fires deadlines and retries.
func (s Scenario[S]) Advance(d time.Duration) Scenario[S] {
	return s.then(object{"advance": duration(d)})
}

// Cancel requests compensation, as [Sagas.Cancel] does.
func (s Scenario[S]) Cancel() Scenario[S] { return s.then(object{"cancel": true}) }

// Compensate is an operator's request, which also applies after the pivot.
func (s Scenario[S]) Compensate() Scenario[S] { return s.then(object{"compensate": true}) }

func (s Scenario[S]) then(entry object) Scenario[S] {
	s.script = append(slices.Clip(s.script), entry)
	return s
}

// Run runs the scenario through the command, as [Saga.Check] does. A reply that no step awaits is an error.
func (s Scenario[S]) Run(ctx context.Context) (ScenarioResult[S], error) {
	built := s.saga.build()
	output, err := s.play(ctx, built)
	result := output.ScenarioResult
	if err != nil {
		return result, err
	}
	err = unmarshal(output.State, &result.State)
	decode := func(rows []scenarioMessage) (messages []Message) {
		for _, row := range rows {
			if f := built.functions[row.Type]; f.isEmpty || f.role == asEnd {
				continue
			}
			message, invalid := decodeLike(built.sent[row.Type], row.Payload)
			if invalid != nil {
				err = errors.Join(err, fmt.Errorf("%s: %w", row.Type, invalid))
			}
			messages = append(messages, message)
		}
		return messages
	}
	result.Sent, result.Published = decode(output.Sent), decode(output.Published)
	return result, err
}

type scenarioMessage struct{ Type, Step, Payload string }

type scenarioOutput[S any] struct {
	ScenarioResult[S]
	State           string
	Sent, Published []scenarioMessage
}

// play answers each empty compensation after the input that causes it. Only a run shows which input that is.
func (s Scenario[S]) play(ctx context.Context, built *sagaBuilder) (scenarioOutput[S], error) {
	script, end, seen := slices.Clone(s.script), len(s.script), 0
	for _, f := range built.functions {
		if f.isEmpty {
			end = min(end, 1)
		}
	}
	for {
		var output scenarioOutput[S]
		if err := runScript(ctx, built.document, constant(object{"state": constant(s.state), "script": script[:end]}), &output); err != nil {
			return output, err
		}
		var answers []object
		for i, sent := range output.Sent[seen:] {
			if f := built.functions[sent.Type]; f.isEmpty && slices.Index(output.Sent[seen:], sent) == i {
				answers = append(answers, object{"reply": typeOf(f.Replies().Done), "step": sent.Step})
			}
		}
		if script = slices.Insert(script, end, answers...); end == len(script) {
			return output, nil
		}
		end, seen = end+max(1, len(answers)), len(output.Sent)
	}
}

func runScript(ctx context.Context, document, scenario []byte, into any) error {
	file, err := os.CreateTemp("", "*.saga.json")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	_, err = file.Write(document)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	output, err := maloteSaga(ctx, scenario, "test", file.Name(), "-", "--json")
	if err != nil {
		return err
	}
	return json.Unmarshal(output, into)
}

func maloteSaga(ctx context.Context, input []byte, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	command := exec.CommandContext(ctx, cmp.Or(os.Getenv("MALOTE"), "malote"), append([]string{"saga"}, args...)...)
	command.Stdin, command.Stderr = bytes.NewReader(input), &stderr
	output, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("malote saga %s: %w\n%s%s", args[0], err, output, &stderr)
	}
	return output, nil
}
