/**
 * The rules of timers, sessions, feed and outbox in their plainest form: lists that are searched, sorted and summed anew
 * each time. It shares no code with the replica, apart from the codec, which gives the sizes.
 */

import { encodeValue } from '../../../../node/src/index.ts';

const bytesOf = (values) => values.reduce((sum, value) => sum + encodeValue(value).length, 0);
const resultsOf = ({ replies }) =>
  replies.filter(({ status }) => status === 'result').map(({ value }) => value);

export class Twin {
  limits = {
    sessionTtlMs: 3_600_000,
    sessionsMax: 100_000,
    sessionBytesMax: 2 ** 26,
    eventsMax: 10_000,
    eventBytesMax: 2 ** 24,
    effectsMax: 10_000,
    effectBytesMax: 2 ** 26,
  };
  /** The longest silent first. */
  sessions = [];
  /** In order of setting. */
  timers = [];
  feed = [];
  emitted = 0;
  outbox = [];
  /** Every effect that was ever added. */
  effects = [];
  /** What handlers have seen. */
  trace = [];
  #nowMs = 0;
  #nonce = '';

  get isFull() {
    const { effectsMax, effectBytesMax } = this.limits;
    return this.outbox.length >= effectsMax || bytesOf(this.outbox.map(({ text }) => text)) >= effectBytesMax;
  }

  get nextTimerMs() {
    return this.isFull ? Infinity : Math.min(...this.timers.map(({ dueMs }) => dueMs));
  }

  get sessionBytes() {
    return bytesOf(this.sessions.flatMap(resultsOf));
  }

  eventsAfter(number) {
    const dropped = this.emitted - this.feed.length;
    if (number > this.emitted) return 'ahead';
    return number < dropped ? 'compacted' : this.feed.slice(number - dropped);
  }

  /** The argument of a command is not encoded here. */
  execute(entry, nonce, nowMs) {
    this.#nonce = nonce;
    this.#nowMs = nowMs;
    if (entry.kind === 'command') return entry.session === '' ? this.#run(entry) : this.#runOnce(entry);
    if (entry.kind === 'open') this.#open(nonce);
    if (entry.kind === 'close') this.#end(entry.session);
    if (entry.kind === 'tick') this.#fire();
    for (const [position, id] of entry.effects ?? [])
      this.outbox = this.outbox.filter((each) => each.position !== position || each.id !== id);
    return { status: 'result', value: undefined };
  }

  #open(id) {
    const expired = this.sessions.filter((each) => this.#hasExpired(each));
    for (const each of expired.slice(0, 8)) this.#end(each.id);
    this.sessions.push({ id, floor: 1, last: 0, usedMs: this.#nowMs, replies: [] });
    this.#evict();
  }

  #runOnce(command) {
    const { number, floor } = command;
    const session = this.sessions.find(({ id }) => id === command.session);
    this.#end(command.session);
    if (session === undefined || this.#hasExpired(session)) return { status: 'expired' };
    this.sessions.push(session);
    session.usedMs = this.#nowMs;
    session.floor = Math.max(session.floor, floor);
    session.replies = session.replies.filter((each) => each.number >= session.floor);
    if (number === Math.max(session.last + 1, session.floor)) {
      session.last = number;
      session.replies.push({ number, ...this.#run(command) });
    }
    this.#evict();
    const reply = session.replies.find((each) => each.number === number);
    if (reply !== undefined) return { status: reply.status, value: reply.value };
    return { status: number < session.floor ? 'stale' : 'early' };
  }

  #hasExpired({ usedMs }) {
    return usedMs + this.limits.sessionTtlMs < this.#nowMs;
  }

  #end(id) {
    this.sessions = this.sessions.filter((each) => each.id !== id);
  }

  #evict() {
    const { sessionsMax, sessionBytesMax } = this.limits;
    while (
      this.sessions.length > 1 &&
      (this.sessions.length > sessionsMax || this.sessionBytes > sessionBytesMax)
    )
      this.sessions.shift();
  }

  #run({ argument: { actions, result } }) {
    this.#fire();
    if (this.isFull) return { status: 'backlog-full' };
    this.#handle('run', actions);
    return { status: 'result', value: result };
  }

  #fire() {
    const due = this.timers.filter(({ dueMs }) => dueMs <= this.#nowMs).toSorted((a, b) => a.dueMs - b.dueMs);
    let count = 0;
    for (const timer of due) {
      if (count === 100 || this.isFull) return;
      if (!this.#cancel((each) => each === timer)) continue;
      count++;
      this.#handle(`${timer.name} ${timer.key}`, timer.actions);
    }
  }

  #cancel(matches) {
    const index = this.timers.findIndex(matches);
    return index >= 0 && this.timers.splice(index, 1).length > 0;
  }

  #handle(label, actions) {
    this.trace.push([label, this.#nowMs]);
    for (const action of actions) this.trace.push(this.#act(action));
  }

  #act({ does, name, key, inMs, actions, text, limits }) {
    if (does === 'set' || does === 'cancel') {
      const existed = this.#cancel((each) => each.name === name && each.key === key);
      if (does === 'cancel') return existed;
      this.timers.push({ name, key, dueMs: this.#nowMs + Math.max(0, inMs || 0), actions });
    }
    if (does === 'limit') Object.assign(this.limits, limits);
    if (does === 'emit') this.#emit(text);
    return does === 'add' ? this.#add(text) : undefined;
  }

  #emit(text) {
    const { eventsMax, eventBytesMax } = this.limits;
    this.emitted++;
    this.feed = [...this.feed, text].slice(-eventsMax);
    while (this.feed.length > 1 && bytesOf(this.feed) > eventBytesMax) this.feed.shift();
  }

  #add(text) {
    const count = this.effects.filter(({ id }) => id.startsWith(this.#nonce)).length;
    const id = `${this.#nonce}-${count + 1}`;
    const effect = { position: this.effects.length + 1, id, addedMs: this.#nowMs, text };
    this.effects.push(effect);
    this.outbox.push(effect);
    return id;
  }
}
