package main

import "slices"

// store is where a queue keeps its jobs.
type store int

const (
	embedded store = iota
	redisEverySecond
	redisAlways
	postgres
	bareLog // of the type bare
	noStore
)

// queue is Workpull or a peer.
type queue struct {
	name   string
	driver string // a module in queues/, or with node a function in driver.cjs
	node   bool
	store  store
	rate   int  // about as many jobs as its worker runs in a second
	bulk   bool // its driver has submit_many
}

var (
	python     = queue{name: "Workpull", driver: "workpull", rate: 20_000, bulk: true}
	asyncio    = queue{name: "Workpull", driver: "workpull_async"}
	django     = queue{name: "Workpull", driver: "workpull_django", rate: 3000}
	transport  = queue{name: "Workpull", driver: "celery", rate: 1000, bulk: true}
	typeScript = queue{name: "Workpull", driver: "workpull", node: true}

	alone = []queue{{name: "The function alone", driver: "alone", store: noStore, rate: 12_000, bulk: true}}

	celery      = onRedis(queue{name: "Celery", driver: "celery", rate: 1000, bulk: true})
	rq          = onRedis(queue{name: "RQ", driver: "rq", rate: 1000, bulk: true})
	huey        = onRedis(queue{name: "Huey", driver: "huey", rate: 5000, bulk: true})
	arq         = onRedis(queue{name: "arq", driver: "arq", rate: 1000})
	bullMQ      = onRedis(queue{name: "BullMQ", driver: "bullmq", node: true})
	djangoTasks = []queue{{name: "django-tasks", driver: "django_tasks", store: postgres, rate: 300}}
)

// onRedis returns a peer twice: with a Redis that syncs each second, and with one that syncs each write.
func onRedis(q queue) []queue {
	synced := q
	q.store, synced.store, synced.name = redisEverySecond, redisAlways, q.name+" synced"
	return []queue{q, synced}
}

// goal is the least ratio of our rate to that of the best peer, or of the best synced peer. 0 is none.
type goal struct {
	ratio  float64
	synced bool
}

func ofBest(ratio float64) goal   { return goal{ratio, false} }
func ofSynced(ratio float64) goal { return goal{ratio, true} }

// row is one workload on Workpull and on its peers.
type row struct {
	name  string
	ours  queue
	load  workload
	peers []queue
	goal  goal
}

func rows() []row {
	plain, all, inDjango := slices.Concat(celery, rq, huey), slices.Concat(celery, rq, huey, arq), slices.Concat(celery, djangoTasks)
	celeryAndRQ := slices.Concat(celery, rq)
	return []row{
		{"Python `submit`", python, workload{call: submit}, plain, ofSynced(0.7)},
		{"Python `submit`, 8 threads", python, workload{call: submit, callers: 8}, plain, ofSynced(0.7)},
		{"Python `submit`, 100 kB", python, workload{call: submit, large: true}, plain, ofSynced(0.7)},
		{"Python `AsyncClient`", asyncio, workload{call: submitAsync}, arq, ofSynced(1.2)},
		{"Python `AsyncClient`, 64 callers", asyncio, workload{call: submitAsync, callers: 64}, arq, ofBest(2)},
		{"Python `submit_many`", python, workload{call: submitMany}, plain, ofBest(2)},
		{"Python `submit_many`, beside a slow worker", python, workload{call: submitMany, handler: slow, slots: 8}, plain, ofBest(1)},
		{"Python `submit_many`, 100 kB", python, workload{call: submitMany, large: true}, plain, ofSynced(1)},
		{"Python `submit`, then `result`", python, workload{call: result, handler: echo}, celeryAndRQ, ofSynced(2)},
		{"Python `submit`, then `result`, 100 kB", python, workload{call: result, handler: echo, large: true}, celeryAndRQ, ofBest(1.5)},
		{"Python plain `serve`", python, workload{call: work}, all, ofBest(4)},
		{"Python async `serve`", python, workload{call: work, handler: coroutine}, all, ofBest(4)},
		{"Python plain `serve`, 8 slots", python, workload{call: work, slots: 8}, all, ofBest(4)},
		{"Python async `serve`, 8 slots", python, workload{call: work, handler: coroutine, slots: 8}, all, ofBest(9)},
		{"Python plain `serve`, 8 slots, 100 kB", python, workload{call: work, slots: 8, large: true}, all, ofBest(1.5)},
		{"Python `batched`, 20 ms for 256 jobs", python, workload{call: work, handler: batches, slots: 512}, alone, ofBest(0.9)},
		{"Python import and submit", python, workload{call: clientStart}, all, ofBest(2)},
		{"Python worker's start", python, workload{call: workerStart}, all, ofBest(1)},
		{"Django `enqueue`", django, workload{call: submit, django: true}, inDjango, ofSynced(1.3)},
		{"Django worker", django, workload{call: work, django: true}, inDjango, ofBest(2)},
		{"Celery `apply_async`", transport, workload{call: submit}, celery, ofSynced(1.5)},
		{"Celery worker, 8 processes", transport, workload{call: work, slots: 8}, celery, ofSynced(1.5)},
		{"TypeScript `submit`", typeScript, workload{call: submit}, bullMQ, ofSynced(0.8)},
		{"TypeScript `submit`, 64 callers", typeScript, workload{call: submit, callers: 64}, bullMQ, ofSynced(1)},
		{"TypeScript `submit`, 100 kB", typeScript, workload{call: submit, large: true}, bullMQ, ofSynced(1)},
		{"TypeScript `submitMany`", typeScript, workload{call: submitMany}, bullMQ, ofBest(2)},
		{"TypeScript import and submit", typeScript, workload{call: clientStart}, bullMQ, ofBest(2)},
		{"Exec, 8 slots", python, workload{call: work, handler: command, slots: 8}, plain, ofBest(1.5)},

		{"Lanes: TypeScript `submit`, 64 callers", typeScript, workload{call: submit, callers: 64, option: lanes}, bullMQ, goal{}},
		{"Unique keys: TypeScript `submit`, 64 callers", typeScript, workload{call: submit, callers: 64, option: keys}, bullMQ, goal{}},
		{"Unique keys that replace: TypeScript `submit`, 64 callers", typeScript, workload{call: submit, callers: 64, option: debounce}, bullMQ, goal{}},
		{"Unique keys: Python `AsyncClient`, 64 callers", asyncio, workload{call: submitAsync, callers: 64, option: keys}, arq, goal{}},
		{"Tags: TypeScript `submitMany`", typeScript, workload{call: submitMany, option: tags}, bullMQ, goal{}},
		{"Lanes: Python plain `serve`, 8 slots", python, workload{call: work, slots: 8, option: lanes}, celeryAndRQ, goal{}},
		{"Tags: Python plain `serve`, 8 slots", python, workload{call: work, slots: 8, option: tags}, celery, goal{}},
	}
}

// bound is the row's client or handler with the bare queue. It is false for a row that has none.
func (r row) bound() (queue, bool) {
	q, w := r.ours, r.load
	q.name, q.store = bound, bareLog
	return q, w.option == "" && w.handler != slow && !w.timesStart()
}

// forPeers is the row's workload as the peers get it. Each has one kind of function, and no backlog that a worker could slow.
func (r row) forPeers() workload {
	w := r.load
	switch w.handler {
	case coroutine:
		w.handler = ""
	case slow:
		w.handler, w.slots = "", 0
	}
	return w
}
