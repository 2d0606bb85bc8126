-- Queue of a fair or read/write lock. The lowest ticket is next. Readers who arrive one after the other share a ticket, so they
-- enter together, but never pass a writer. A waiter keeps its ticket only as long as it goes on asking.
--
-- KEYS[4] queue: tokens of the waiters, scored by their tickets
-- KEYS[5] timeouts: the same tokens, scored by the time at which each counts as dead
-- ARGV[5] waiterTimeoutMs: 0 for a caller who does not wait
-- ARGV[6] maxWaiters

local queue, timeouts = KEYS[4], KEYS[5]
local waiter_timeout_ms, max_waiters = tonumber(ARGV[5]), tonumber(ARGV[6])
local is_queued = form == 'fair' or form == 'read' or form == 'write'

local function leave_queue(waiter)
  call('ZREM', queue, waiter)
  call('ZREM', timeouts, waiter)
end

local function remove_dead_waiters()
  for _, waiter in ipairs(call('ZRANGEBYSCORE', timeouts, '-inf', '(' .. digits(now_ms))) do leave_queue(waiter) end
  -- Reset the queue if its two keys disagree, as after an eviction. A dead waiter without a timeout would block it
  -- forever.
  if call('ZCARD', queue) ~= call('ZCARD', timeouts) then call('DEL', queue, timeouts) end
end

-- The caller's ticket, or the one that it would get.
local function ticket()
  local own = tonumber(call('ZSCORE', queue, token))
  if own then return own end
  local last, last_ticket = member_at(queue, -1)
  if not last then return 1 end
  return (form == 'read' and form_of(last) == 'read') and last_ticket or last_ticket + 1
end

local function is_next()
  local first, first_ticket = member_at(queue, 0)
  return not first or ticket() == first_ticket
end

-- Returns the caller's position, from 1, its ticket and the ticket that is next. All are nil when the queue is full.
local function wait_in_queue()
  if not call('ZSCORE', queue, token) and call('ZCARD', queue) >= max_waiters then return nil, nil, nil end
  local own_ticket = ticket()
  call('ZADD', queue, own_ticket, token)
  call('ZADD', timeouts, digits(now_ms + waiter_timeout_ms), token)
  keep(queue, waiter_timeout_ms)
  keep(timeouts, waiter_timeout_ms)
  local _, first_ticket = member_at(queue, 0)
  return call('ZRANK', queue, token) + 1, own_ticket, first_ticket
end

