-- Checks each response, and ends a load only once every request has its response. wrk alone would end after whole
-- seconds and drop the open requests, whose CPU would then count for the others. `wrk.ts` defines `given`.

local ffi = require("ffi")
ffi.cdef([[
  struct timespec { long seconds, nanoseconds; };
  int clock_gettime(int clock, struct timespec *time);
  int getpid(void);
  int kill(int pid, int signal);
]])
local CLOCK_MONOTONIC, SIGINT = 1, 2

local time = ffi.new("struct timespec")
local requests, sent = {}, 0
local deadline, worker

-- These are global, because `done` runs in another state and can read only globals.
right, wrong, busy, example = 0, 0, given.connections, ""

local function now()
  ffi.C.clock_gettime(CLOCK_MONOTONIC, time)
  return tonumber(time.seconds) * 1e3 + tonumber(time.nanoseconds) / 1e6
end

function setup(thread)
  worker = thread
end

function init()
  if given.body then wrk.headers["Content-Type"] = "application/json" end
  if given.closes then wrk.headers["Connection"] = "close" end
  for shard = 0, given.shards - 1 do
    requests[shard] = wrk.format(given.body and "POST" or "GET", given.path .. "orders-" .. shard, nil, given.body)
  end
  deadline = now() + given.ms
end

function request()
  if now() < deadline then
    sent = sent + 1
    return requests[sent % given.shards]
  end
  busy = busy - 1
  if busy == 0 then
    wrk.thread:stop()
    -- The main thread sleeps for the whole duration unless it gets this signal.
    ffi.C.kill(ffi.C.getpid(), SIGINT)
  end
  -- An empty request leaves the connection idle.
  return ""
end

function response(status, _, body)
  if status == 200 and body == given.answer then
    right = right + 1
  else
    wrong = wrong + 1
    example = status .. " " .. body:sub(1, 200):gsub("%s+", " ")
  end
end

function done(summary, latency)
  local errors = summary.errors
  local failed = worker:get("wrong") + errors.connect + errors.read + errors.write + math.max(0, worker:get("busy"))
  print(worker:get("right"), summary.duration, failed, latency:percentile(50), worker:get("example"))
end
