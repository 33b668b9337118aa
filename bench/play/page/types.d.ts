// The data that the simulator returns to the page. Only the type checker reads this file. TestTypes
// compares it with the Go types of packages play and lessons.

interface Trace {
  command: string;
  protocol: string;
  terms?: boolean;
  replicas: number;
  from: number;
  to: number;
  around?: number;
  steps: Step[];
  messages: Message[];
  faults: Condition[];
  verdict: string;
  problems?: string[];
  cut?: boolean;
  leaderless?: boolean;
  layout?: "owned" | "instances";
}

interface Step {
  at: number;
  node: number;
  lines: string[];
  rules?: Rule[];
  received?: number[];
  sent?: number[];
  proposed?: string[];
  declined?: string[];
  decided?: Decision[];
  read?: string[];
  after?: Replica;
}

interface Decision {
  value: string;
  instance?: string;
  path?: string;
}

interface Rule {
  text: string;
  paper: string;
}

interface Message {
  from: number;
  to: number;
  sent: number;
  came?: number;
  lost?: number;
  why?: string;
  kind: string;
  name: string;
  text: string;
  values?: string[];
}

interface Condition {
  text: string;
  from: number;
  to: number;
  kind: string;
  nodes?: number[];
  links?: [number, number][];
}

interface Replica {
  up: boolean;
  role: string;
  member?: string;
  term: number;
  ballot: string;
  vote?: number;
  leader?: number;
  timer?: number;
  since?: number;
  lease?: number;
  commit: number;
  first: number;
  log: Slot[];
  open?: Slot[];
  moreOpen?: number;
}

interface Slot {
  ballot?: string;
  promised?: string;
  value?: string;
  durable?: boolean;
  skipped?: boolean;
  instance?: string;
  owner?: number;
  phase?: string;
  deps?: string[];
}

// The text of a topic, linked to the steps of its run.
interface Story {
  name: string;
  title: string;
  about: string;
  steps: Scene[];
  claim: string;
  question: string;
  answer: string;
}

interface Scene {
  trace: number;
  step: number;
  from: number;
  to: number;
  at: number;
  title: string;
  text: string;
}

// Missing from the libraries of older TypeScript versions.
declare class DecompressionStream {
  constructor(format: string);
  readable: ReadableStream<Uint8Array>;
  writable: WritableStream<BufferSource>;
}
