package main

import "malote.invalid/malote"

type result struct {
	ID     string `json:"id"`
	Key    string `json:"key"`
	Number int64  `json:"number"`
}

func (r result) MessageKey() string { return r.Key }

type job struct {
	result
	Steps []string `json:"steps"`
}

type empty struct {
	Note string `json:"note,omitempty"`
}

func (empty) MessageType() string  { return "job.empty.v1" }
func (empty) MessageTopic() string { return "jobs" }
func (e empty) MessageKey() string { return e.Note }

type (
	opaque struct{ malote.Bytes }
	blob   struct{ malote.Bytes }
)

func (opaque) MessageType() string  { return "job.bytes.v1" }
func (opaque) MessageTopic() string { return "batches" }
func (blob) MessageType() string    { return "job.blob.v1" }
func (blob) MessageTopic() string   { return "results" }

type (
	event      struct{ job }
	batch      struct{ job }
	effect     struct{ job }
	command    struct{ job }
	undo       struct{ job }
	call       struct{ job }
	accepted   struct{ result }
	refused    struct{ result }
	done       struct{ result }
	due        struct{ result }
	signal     struct{ result }
	undeclared struct{ result }
)

func (event) MessageType() string      { return "job.event.v1" }
func (batch) MessageType() string      { return "job.batch.v1" }
func (effect) MessageType() string     { return "job.effect.v1" }
func (command) MessageType() string    { return "job.command.v1" }
func (undo) MessageType() string       { return "job.undo.v1" }
func (call) MessageType() string       { return "job.call.v1" }
func (accepted) MessageType() string   { return "job.accepted.v1" }
func (refused) MessageType() string    { return "job.refused.v1" }
func (done) MessageType() string       { return "job.done.v1" }
func (due) MessageType() string        { return "job.due.v1" }
func (signal) MessageType() string     { return "job.signal.v1" }
func (undeclared) MessageType() string { return "job.undeclared.v1" }

func (event) MessageTopic() string      { return "jobs" }
func (batch) MessageTopic() string      { return "batches" }
func (effect) MessageTopic() string     { return "jobs" }
func (command) MessageTopic() string    { return "commands" }
func (undo) MessageTopic() string       { return "commands" }
func (call) MessageTopic() string       { return "commands" }
func (accepted) MessageTopic() string   { return "replies" }
func (refused) MessageTopic() string    { return "replies" }
func (done) MessageTopic() string       { return "results" }
func (due) MessageTopic() string        { return "results" }
func (undeclared) MessageTopic() string { return "results" }
