/** The drafts of one transaction. Each object of the state has at most one, so `===` and sharing work as on plain data. */

import { kindOf } from '@gaios/codec';
import type { GaiosError } from '@gaios/sm-base';
import type { WriteHash } from '../hashes/writes.ts';
import { featuresOf, type Features } from '../protocol/features.ts';
import { ArrayCopy } from './array-copy.ts';
import { ArrayDraft } from './array-draft.ts';
import { CollectionDraft } from './collection-draft.ts';
import { checkPrimitive, Copier } from './copier.ts';
import {
  Draft,
  draftOf,
  isObject,
  transactionEnded,
  type Change,
  type Obstacle,
  type Scope,
} from './draft.ts';
import { checkWithCodec, LeafDraft } from './leaf-draft.ts';
import { ObjectDraft } from './object-draft.ts';
import { keepForPins } from './pin.ts';
import { pathTo, type PathNode } from './path.ts';
import { checkStandIn } from './stand-in.ts';

/** An object that the handler has made. It needs no draft, since the state does not hold it before the commit. */
const NEW = Symbol('new');

export class Drafts implements Scope {
  status: Scope['status'] = 'open';
  readonly changes: Change[] = [];
  writes = 0;
  refusal: GaiosError | undefined;
  readonly revision: number;
  readonly features: Features;
  canRestart = false;
  countMax = Infinity;
  /** Why this run of the handler was abandoned. */
  obstacle: Obstacle | undefined;
  /** Arrays that are shorter get an `ArrayCopy`. */
  readonly copiedBelow: number;
  /** The draft of each stored object. The copy that a `LeafDraft` or an `ArrayCopy` hands out is a key, too. */
  readonly #known = new Map<object, Draft | LeafDraft | ArrayCopy | typeof NEW>();
  readonly #standIns: Draft[] = [];
  /** The copies that are still to be filled. The list replaces recursion, since arrays may be nested to any depth. */
  #unfilled: ArrayCopy[] | undefined;
  #copier: Copier | undefined;

  constructor(revision: number, copiedBelow = 0) {
    this.revision = revision;
    this.features = featuresOf(revision);
    this.copiedBelow = copiedBelow;
  }

  show(stored: unknown, parent: PathNode | undefined, at: unknown): unknown {
    if (!isObject(stored)) return stored;
    const known = this.#known.get(stored);
    if (known !== undefined) return known === NEW ? stored : known.visible;
    if (this.#known.size >= this.countMax && this.status === 'open') this.restart({ kind: 'many' });
    const draft = this.#create(stored, parent, at);
    this.#known.set(stored, draft);
    if (draft instanceof ArrayCopy) this.#fill(draft);
    return draft.visible;
  }

  restart(obstacle: Obstacle): void {
    if (!this.canRestart) return;
    this.obstacle = obstacle;
    this.status = 'ended';
    throw new Error('Gaios has abandoned this run of the handler, and runs it again');
  }

  store(visible: unknown): unknown {
    if (!isObject(visible)) return visible;
    const base = this.#baseOf(visible);
    if (base === undefined) this.#known.set(visible, NEW);
    return base ?? visible;
  }

  keyOf(visible: unknown): unknown {
    return isObject(visible) ? (this.#baseOf(visible) ?? visible) : visible;
  }

  /** Returns the plain state for the visible one. `before` is the plain state so far. If it throws, nothing has been written. */
  commit(root: unknown, before: unknown, writes?: WriteHash): unknown {
    const state = this.prepare(root, writes);
    if (writes !== undefined) for (const change of this.changes) change.hashRest(writes);
    keepForPins(this.changes, before, state);
    for (const change of this.changes) change.apply();
    return state;
  }

  get isChanged(): boolean {
    return this.writes > 0 || this.changes.some((each) => each instanceof LeafDraft && each.isChanged);
  }

  get changesFrozen(): boolean {
    return this.changes.some((each) => each instanceof Draft && !Object.isExtensible(each.base));
  }

  /** Checks and copies all that is to be written. */
  prepare(root: unknown, writes?: WriteHash): unknown {
    if (this.refusal !== undefined) throw this.refusal;
    for (const draft of this.#standIns) checkStandIn(draft);
    const adopt = (stored: unknown, parent: PathNode | undefined, at: unknown): unknown => {
      if (!isObject(stored)) checkPrimitive(stored, parent, at);
      else if (this.#known.get(stored) === NEW)
        return (this.#copier ??= new Copier((visible) => this.#baseOf(visible), writes)).copy(
          stored,
          parent,
          at,
        );
      // An object of the state has only moved.
      writes?.value(isObject(stored) ? undefined : stored, parent, at);
      return stored;
    };
    const state = adopt(this.store(root), undefined, undefined);
    for (const change of this.changes) change.prepare(adopt);
    return state;
  }

  #baseOf(visible: object): object | undefined {
    const draft = draftOf(visible);
    if (draft === undefined) {
      const known = this.#known.get(visible);
      return known === NEW ? undefined : known?.base;
    }
    if (draft.scope !== this) throw transactionEnded(pathTo(draft.parent, draft.at));
    return draft.base;
  }

  #fill(copy: ArrayCopy): void {
    if (this.#unfilled !== undefined) return void this.#unfilled.push(copy);
    const unfilled = (this.#unfilled = [copy]);
    for (const each of unfilled) each.fill();
    this.#unfilled = undefined;
  }

  #create(base: object, parent: PathNode | undefined, at: unknown): Draft | LeafDraft | ArrayCopy {
    const kind = kindOf(base);
    if (kind === 'object' || kind === 'dictionary') return new ObjectDraft(this, kind, base, parent, at);
    if (kind === 'map' || kind === 'set') {
      const draft = new CollectionDraft(this, kind, base, parent, at);
      if (this.features.completeDrafts) this.#standIns.push(draft);
      return draft;
    }
    if (kind === 'array' && (base as unknown[]).length >= this.copiedBelow)
      return new ArrayDraft(this, base, parent, at);
    if (kind === undefined) checkWithCodec(base, parent, at);
    const draft =
      kind === 'array' ? new ArrayCopy(this, base, parent, at) : new LeafDraft(kind!, base, parent, at);
    this.#known.set(draft.visible, draft);
    this.changes.push(draft);
    return draft;
  }
}
