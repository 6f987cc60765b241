/**
 * The library's limits and defaults. The Kubernetes client, the sidecar and the UI have their own `limits.ts`.
 * Durations are in ms and sizes in bytes.
 *
 * @module
 */

/** Default option values. */
export const DEFAULTS = {
  interval: 200,
  timeout: 1000,
  stallTimeout: 10_000,
  maxPacketSize: 1200,
  cluster: "democracy",
  /** The UDP port of a member whose options name none. */
  port: 12345,
  /** How long a running job may delay a close, in ms. Most platforms kill a process after 30 s. */
  jobPatience: 25_000,
  broadcast: "democracy",
  /** chrony slews a clock by up to 1/12 either way, and 1 - 11/13 is 0.154. The rest covers the oscillators. */
  drift: 0.155,
  /** With a witness: the long outage of a set of voters, and the short one for voters that may vanish together. */
  outage: 120_000,
  shortOutage: 15_000,
  /** Initial and maximum backoff after a leader's work fails. */
  firstBackoff: 1000,
  longestBackoff: 60_000,
} as const;

/** Allowed option ranges. */
export const BOUNDS = {
  minInterval: 10,
  maxTimeout: 3_600_000,
  /** A day. */
  maxStallTimeout: 86_400_000,
  /** A day. */
  maxPreemptAfter: 86_400_000,
  /** A day. */
  maxBackoff: 86_400_000,
  /** The lower bound covers two ordinary oscillators. Above the upper one, a lease may not survive a lost heartbeat. */
  drift: { min: 0.001, max: 0.25 },
  /** `timeout` must span at least this many intervals, so that one lost datagram is harmless. */
  minIntervalsPerTimeout: 3,
  /** The smallest datagram size that fits every protocol message and a rumor about any member. */
  minPacketSize: 656,
  /** Sizes from here up to `minPacketSize` are deprecated, and raised to it. */
  minDeprecatedPacketSize: 600,
  /** With a witness, a datagram must also fit the largest record. */
  minWitnessPacketSize: 1024,
  maxPacketSize: 65_507,
  /** A shorter `outage` would cut leases short between two reads. */
  minTimeoutsPerOutage: 3,
  /** The name of a machine, which may be that of a node in Kubernetes. */
  maxMachineBytes: 253,
  /** A day. */
  maxOutage: 86_400_000,
  maxNameBytes: 128,
  /** Maximum size of an election name on the wire. */
  maxElectionBytes: 64,
  /** Leaves room for the prefix of a job's election. */
  maxJobBytes: 60,
  maxPatternBytes: 100,
  /** A member's metadata, as JSON in UTF-8. */
  maxMetadataBytes: 512,
  maxChannels: 256,
  maxSecrets: 8,
  /** Shorter secrets are accepted with a warning. */
  wiseSecretBytes: 16,
  /** A configuration file or a secret file. Parsing YAML takes several hundred times its size in memory. */
  maxSettingsFileBytes: 262_144,
  maxConfiguredPeers: 1024,
  /** All configured peers plus this member. */
  maxClusterSize: 1025,
} as const;

/** Limits on the resources that peers can consume, and other internal limits. */
export const LIMITS = {
  /** How long an exit waits in all: for workers that a busy machine delays, and after a signal for the store. */
  exitWorkerWait: 2000,
  /** The part of that in which it waits for the peers' answers. */
  exitAnswerWait: 50,
  /** Unconfigured members that are tracked, including recently dead ones. */
  strangers: 1024,
  /** Rate limit for challenges to unverified processes. */
  greetings: { atOnce: 1024, perSecond: 200 },
  /** Processes whose requests a voter remembers. */
  supports: 4096,
  /** Elections whose grants a voter remembers, and elections per request, reply or release. */
  elections: 10_000,
  electionsPerMessage: 64,
  /** The size of a state file. Votes in 10,000 elections take 0.5 MB, and 4.3 MB with the longest escaped names. */
  stateFileBytes: 67_108_864,
  /** Parts of one request. A voter tracks them as the bits of an integer. */
  requestParts: 31,
  /** Commands about named elections, or candidacies of a lone voter, in one step of the core. */
  electionsPerStep: 200,
  /** Passes over more vacancies than this take so much CPU that they are paced, as are longer election lists. */
  unpacedElections: 1000,
  /** Leases: the default election's, and one for each of 64 sets of voters in named elections. */
  leases: 65,
  /** Concurrent token requests. */
  mints: 8,
  /** Messages per reply to an election list request. */
  listPages: 32,
  /** Voters that a member lists to its peers. A larger set is reported only as "many". */
  toldVoters: 9,
  /** Rate limit for admitting unlisted processes. Each causes an application event when it joins and when it leaves. */
  entries: { atOnce: 1024, perSecond: 10 },
  /** Indirect probes in progress on behalf of peers. */
  pendingProbes: 64,
  /** Unanswered pings remembered for each member. */
  outstandingPings: 16,
  /** Ids and addresses remembered for members that led too briefly. */
  flapRecords: 64,
  /** How far a term or a gossiped incarnation may be ahead of the local wall clock: one day. */
  clockLead: 86_400_000,
  /** A wall clock earlier than this (2025-01-01) is considered unset. */
  earliestClock: 1_735_689_600_000,
  /** The highest accepted term. Terms follow the wall clock in ms, which reaches this in the year 144,683. */
  maxTerm: 2 ** 52,
  /** Bytes of custom messages queued until their recipients issue a cookie. */
  waitingMessageBytes: 1_048_576,
  /** Encoded size of one custom message. */
  messageBytes: 65_536,
  /** Levels of nesting in a message's value. */
  messageDepth: 100,
  /** Values in a message, including array holes. Shared values count once per reference. */
  messageNodes: 32_768,
  /** Total characters of a message's strings, keys, numbers and bytes. Shared values count once per reference. */
  messageText: 1_048_576,
  /** Entries of all Maps and Sets in a message's value. */
  messageKeys: 1024,
  /** Digits of a BigInt in a message. Converting one takes quadratic time. */
  messageDigits: 2048,
  /** Bytes of messages that wait for the application's thread, and of those that wait to be sent. */
  backlogBytes: { incoming: 4_194_304, outgoing: 33_554_432 },
  /** Further room in each for the library's own messages, so that the application's do not crowd them out. */
  ownMessageBytes: 1_048_576,
  /** How long a closing member sends the messages that still wait. An exit has less time. */
  lastMessages: 3000,
  /** Incomplete messages per sender. */
  reassembliesPerSender: 16,
  /** Bytes of incomplete messages per sender. */
  reassemblyBytesPerSender: 262_144,
  /** Bytes of incomplete messages across all senders. */
  reassemblyBytes: 16_777_216,
  /** How long an incomplete message is kept. */
  reassemblyAge: 5_000,
  /** Completed message numbers remembered per sender to detect duplicates. */
  completedMessages: 256,
  /** Rate limit for deriving keys for unknown senders, at configured addresses and at others. */
  derivations: { atOnce: 256, perSecond: 100 },
  /** Notices to processes whose datagrams cannot be read. */
  notices: { atOnce: 8, perSecond: 1 },
  /** Rate limit for warnings about peers. */
  warnings: { atOnce: 16, perSecond: 0.1 },
  /** How long a closing member stays because its peers need its vote, in timeouts. */
  stay: 2,
  /** The same with a witness, and how long it then tries to record its end. */
  recordedStay: 3,
  recordingEnd: 2,
  /** The witness's record: its size as text, its sets, and the voters of a set. */
  recordBytes: 8192,
  /** Jobs in one list of names, and in one Lease, where all must fit into the annotations. */
  jobs: 200,
  /** Firings that a schedule makes up. */
  missedFirings: 1000,
  recordedSets: 3,
  recordedVoters: 5,
  /** The voters that a small cluster chooses. */
  fewVoters: 3,
  /** Processes that are remembered as admitted, and those that may wait for their admission. */
  admittedProcesses: 4096,
  waitingProcesses: 1024,
  /** The boots before a clock jump by which a member can still be recognized. */
  formerBoots: 8,
  /** Ended processes that are remembered. A record that lists them may arrive later. */
  endedProcesses: 1024,
  /** How long a call to the witness or a store of jobs may take, unless `timeout` is longer. */
  storeCallTimeout: 10_000,
  /** The connections of one witness object, on all threads together. */
  storeConnections: 4,
  /** How often a cluster reads its record within one outage. */
  readsPerOutage: 6,
  /** Problems remembered to avoid repeating their warnings. */
  recentProblems: 256,
  /** Senders whose sequence numbers are remembered against replay. */
  replayWindows: 2048,
  /** How far a datagram may lag behind its sender's newest: ten seconds at 100 datagrams per second. */
  replaySpan: 1024,
  /** Refutations that a member may have made since it was last heard from. */
  refutations: 1000,
  /** Parsed addresses cached per socket. */
  cachedAddresses: 4096,
  /** Cached address encodings. */
  encodedAddresses: 2048,
  /** Cached boot encodings. The same limit applies to short strings. */
  encodedTexts: 4096,
  /** Interned strings decoded from datagrams. */
  internedTexts: 4096,
  /** Cached views of received datagrams: the limit on their end offset, and their number. */
  cachedViews: { end: 2048, count: 512 },
  /** DNS lookups: the timeout of the first try, the number of tries and the overall timeout. */
  lookUps: { timeout: 2000, tries: 2, altogether: 5000 },
} as const;
