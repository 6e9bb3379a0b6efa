package core

// jobList is a list of jobs, the oldest first. Each operation takes constant time. A job is in at most one list.
type jobList struct {
	head, tail *Job
	length     int
	// returned is the job that was requeued last, while it is in the list.
	returned *Job
}

func (l *jobList) pushBack(j *Job) {
	j.prev, j.next = l.tail, nil
	if l.tail == nil {
		l.head = j
	} else {
		l.tail.next = j
	}
	l.tail = j
	l.length++
}

func (l *jobList) pushBehind(j, other *Job) {
	if other == l.tail {
		l.pushBack(j)
		return
	}
	j.prev, j.next = other, other.next
	other.next.prev, other.next = j, j
	l.length++
}

// maxPassed bounds the jobs that pushFront looks at.
const maxPassed = 1024

// pushFront puts a requeued job at the head of the list, but behind any older jobs there. The search for its place
// begins at the previously requeued job, which is usually its neighbour. Jobs thus keep their order, unless the two
// places are more than maxPassed jobs apart.
func (l *jobList) pushFront(j *Job) {
	j.prev, j.next = nil, l.head
	if r := l.returned; r != nil {
		j.prev, j.next = r.prev, r
	}
	for range maxPassed {
		if j.prev != nil && j.prev.StoreSequence > j.StoreSequence {
			j.prev, j.next = j.prev.prev, j.prev
		} else if j.next != nil && j.next.order() < j.StoreSequence {
			j.prev, j.next = j.next, j.next.next
		} else {
			break
		}
	}
	if j.prev == nil {
		l.head = j
	} else {
		j.prev.next = j
	}
	if j.next == nil {
		l.tail = j
	} else {
		j.next.prev = j
	}
	l.returned = j
	l.length++
}

func (l *jobList) remove(j *Job) {
	if j.prev == nil {
		l.head = j.next
	} else {
		j.prev.next = j.next
	}
	if j.next == nil {
		l.tail = j.prev
	} else {
		j.next.prev = j.prev
	}
	if l.returned == j {
		l.returned = nil
	}
	j.prev, j.next = nil, nil
	l.length--
}

// delayHeap has the jobs that wait for the end of a backoff or a snooze, the soonest first.
type delayHeap []*Job

func (h delayHeap) Len() int { return len(h) }

func (h delayHeap) Less(i, j int) bool { return h[i].runs.due < h[j].runs.due }

func (h delayHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].runs.heapIndex, h[j].runs.heapIndex = i, j
}

// Push and Pop implement heap.Interface.
func (h *delayHeap) Push(x any) {
	j := x.(*Job)
	j.runs.heapIndex = len(*h)
	*h = append(*h, j)
}

func (h *delayHeap) Pop() any {
	old := *h
	j := old[len(old)-1]
	old[len(old)-1] = nil
	*h = old[:len(old)-1]
	return j
}
