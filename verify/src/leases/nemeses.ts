/**
 * Schedules that attack leases at random times. Each is directed against one or two rules, and random faults seldom
 * produce it. The sound sources withstand all of them. Planted bugs show that each schedule detects a broken rule.
 */

import { ofGroup, ofKind, type Siege } from './siege.ts';
import { LeaseViolation } from './watch.ts';
import type { LeaseNode } from './world.ts';

/** `cast` contains the leader that holds the lease, and then the others in any order. */
export interface Nemesis {
  readonly voterCount: number;
  readonly attack: (siege: Siege, cast: readonly LeaseNode[]) => void;
}

/**
 * Leaves the leader with one supporter, to which something happens, and then with none. Meanwhile a third node
 * campaigns, whose support for the leader ended long ago.
 */
const besieged = (fate: (siege: Siege, leader: LeaseNode, last: LeaseNode) => void): Nemesis => ({
  voterCount: 3,
  attack: (siege, cast) => {
    const { world, random } = siege;
    const [leader, last, rival] = cast as [LeaseNode, LeaseNode, LeaseNode];
    if (random.chance(0.7)) siege.stretch(leader);
    world.calm = true;
    siege.cutOff(leader, rival);
    siege.wait(random.between(1.4, 2.4));
    fate(siege, leader, last);
    siege.press(random.between(0.9, 1.6), [rival]);
  },
});

const startsAgain = ({ world, random }: Siege, node: LeaseNode, durationMs?: number): void => {
  world.crash(node);
  world.run(random.between(1, 20));
  world.start(node, durationMs);
};

/** Stops a node cleanly and restarts it as soon as it has stopped. Returns false if this takes too long. */
const stopsCleanly = (siege: Siege, node: LeaseNode): boolean => {
  const { boot } = node;
  siege.world.stopCleanly(node);
  return siege.waitFor(0.1, () => node.boot > boot);
};

/**
 * The leader resigns and returns at a higher ballot, while its message that it released the first ballot is still under
 * way.
 */
const returns = (siege: Siege, leader: LeaseNode, last: LeaseNode): (() => void) => {
  const { world } = siege;
  const letGo = world.links.hold(ofKind([leader], [last], 'Release'));
  world.input(leader, (replica) => replica.resign('test'));
  siege.press(1, [leader], () => siege.holder() === leader);
  siege.wait(0.02);
  return letGo;
};

export const nemeses = {
  /** Support expires, and nothing else happens. */
  expiry: besieged((siege, leader, last) => siege.cutOff(leader, last)),

  /** Answers of the last supporter arrive late. */
  slowAnswers: besieged((siege, leader, last) => {
    siege.world.links.slow(last.nodeId, leader.nodeId, siege.random.between(300, 600));
    siege.wait(siege.random.between(0.6, 0.9));
    siege.cutOff(leader, last, false);
  }),

  /** The last supporter restarts, possibly with a shorter duration of support. */
  restart: besieged((siege, leader, last) => {
    siege.cutOff(leader, last);
    startsAgain(siege, last, siege.random.chance(0.5) ? 300 : undefined);
  }),

  /** The last supporter stops cleanly. Its request to the leader to drop the support may be lost. */
  cleanStop: besieged((siege, leader, last) => {
    if (siege.random.chance(0.5)) siege.world.links.lose(ofKind([last], [leader], 'DropSupport'));
    stopsCleanly(siege, last);
    siege.cutOff(leader, last);
  }),

  /** The last supporter stops cleanly, soon after an unclean restart. */
  cleanStopWithinWait: besieged((siege, leader, last) => {
    siege.cutOff(leader, last);
    startsAgain(siege, last);
    // The process must support a node by then. Otherwise it has nothing to wait for when it stops.
    siege.waitFor(0.5, () => (last.incarnation?.support.supported.length ?? 0) > 0);
    stopsCleanly(siege, last);
  }),

  /** The last supporter stops cleanly, and some of its answers arrive afterwards. */
  lateAnswers: besieged((siege, leader, last) => {
    const letGo = siege.world.links.hold(ofKind([last], [leader], 'HeartbeatAnswer'));
    siege.wait(siege.random.between(0.15, 0.3));
    stopsCleanly(siege, last);
    siege.cutOff(leader, last);
    letGo();
  }),

  /** The last supporter withdraws its support and grants it again, before the leader has noticed the withdrawal. */
  renewal: besieged((siege, leader, last) => {
    const [rival] = siege.others(leader, last);
    const leads = (): boolean => siege.leaders().includes(rival!);
    siege.cutOff(leader, last, false);
    siege.wait(0.8);
    siege.press(0.6, [rival!], leads);
    siege.join(leader, last);
    siege.wait(0.5);
  }),

  /**
   * The release of a ballot arrives after its owner has become the leader at a higher ballot. `RefusedFor` messages to
   * the leader are lost.
   */
  lateRelease: besieged((siege, leader, last) => {
    const letGo = returns(siege, leader, last);
    siege.world.links.lose(ofKind([last], [leader], 'RefusedFor'));
    letGo();
  }),

  /** The same, but the release arrives at a node that has just restarted. */
  lateReleaseAfterRestart: besieged((siege, leader, last) => {
    const letGo = returns(siege, leader, last);
    siege.cutOff(leader, last);
    startsAgain(siege, last);
    letGo();
  }),

  /** A supporter restarts, so that its epochs begin again, and the group does not hear the leader. */
  reborn: {
    voterCount: 5,
    attack: (siege, cast) => {
      const { world } = siege;
      const [leader, stays, last, deaf, ...rivals] = cast as [LeaseNode, LeaseNode, LeaseNode, LeaseNode];
      world.calm = true;
      startsAgain(siege, last);
      siege.wait(1.4);
      if (siege.holder() !== leader) return;
      for (const rival of rivals) siege.cutOff(leader, rival);
      // This node is alive and has not fortified the leader. So there is a quorum of live nodes, and no more.
      siege.cutOff(leader, deaf, false);
      siege.wait(1.2);
      siege.join(leader, deaf);
      world.links.lose(ofGroup([leader], [deaf, last]));
      siege.wait(0.4);
      startsAgain(siege, last);
      siege.wait(1.4);
      void stays;
      siege.press(0.8, rivals);
    },
  },

  /** Answers to heartbeats of a former process reach the next process, which has sent the same number of heartbeats. */
  oldAnswers: {
    voterCount: 3,
    attack: (siege, cast) => {
      const { world, random } = siege;
      const [leader, last, rival] = cast as [LeaseNode, LeaseNode, LeaseNode];
      world.calm = true;
      siege.cutOff(leader, rival);
      startsAgain(siege, leader);
      siege.wait(0.5);
      const letGo = world.links.hold(ofKind([last], [leader], 'HeartbeatAnswer'));
      siege.wait(random.between(0.25, 0.4));
      world.crash(leader);
      siege.wait(random.between(0.05, 0.2));
      world.links.lose(ofKind([leader], [last], 'Heartbeat'));
      world.start(leader);
      // Only now, the new process reaches the sequence numbers of the answers that are held back.
      siege.press(0.35, [leader]);
      siege.wait(0.45);
      letGo();
      siege.press(1.2, [rival]);
    },
  },

  /** A candidate receives promises, and dies before it leads. */
  candidateDies: {
    voterCount: 3,
    attack: (siege, cast) => {
      const { world } = siege;
      const [leader, last, candidate] = cast as [LeaseNode, LeaseNode, LeaseNode];
      const voters = [leader, last];
      world.calm = true;
      world.input(leader, (replica) => replica.resign('test'));
      siege.wait(0.1);
      world.links.lose(ofKind(voters, [candidate], 'PrepareReply'));
      const isPromised = (node: LeaseNode): boolean =>
        node.incarnation !== undefined &&
        node.incarnation.replica.view.promised % 65_536 === candidate.nodeId;
      siege.press(0.5, [candidate], () => voters.every(isPromised));
      siege.wait(0.01);
      world.crash(candidate);
      const leads = (): boolean => siege.leaders().some((node) => node !== candidate);
      if (!siege.press(0.6, voters, leads))
        throw new LeaseViolation('nobody leads, because the nodes wait for a dead candidate');
    },
  },

  /** A leader is dropped but stays alive. */
  dropped: {
    voterCount: 3,
    attack: (siege, [leader]) => {
      siege.world.input(leader!, (replica, _support, readingMs) => replica.drop(readingMs + 1_800));
      siege.expectLeader(1.4, leader, 'the last leader is alive, but no longer campaigns');
    },
  },

  /**
   * A leader is connected to a quorum, but can neither hold a lease nor get anything chosen. The voters are bound to
   * it.
   */
  forlorn: {
    voterCount: 4,
    attack: (siege, cast) => {
      const { world, random } = siege;
      const [leader, , ...deaf] = cast as [LeaseNode, ...LeaseNode[]];
      for (const node of deaf) siege.cutOff(leader, node, false);
      siege.wait(random.between(1.2, 1.5));
      for (const node of deaf) siege.join(leader, node);
      world.links.lose(ofGroup([leader], deaf));
      siege.expectLeader(6, leader, 'a node is bound to a leader that can do nothing');
    },
  },

  /** The other nodes hear the leader, but it hears nobody. Its message that it no longer leads is lost. */
  oneWay: {
    voterCount: 3,
    attack: (siege, [leader, ...others]) => {
      for (const node of others) siege.cutOff(node, leader!, false);
      siege.world.links.lose(ofGroup([leader!], others));
      siege.expectLeader(6, leader, 'a node that hears nobody is supported');
    },
  },

  /** The followers miss the last chosen value, and then the group is quiet. */
  quiet: {
    voterCount: 3,
    attack: (siege, [leader, ...others]) => {
      const { world } = siege;
      const upTo = (node: LeaseNode): number => node.incarnation?.replica.view.chosenUpTo ?? 0;
      const hears = world.links.lose(ofKind([leader!], others, 'ProposerSendSuccess'));
      world.propose(leader!);
      siege.wait(siege.random.between(0.05, 0.3));
      hears();
      if (!siege.waitFor(3, () => others.every((node) => upTo(node) >= upTo(leader!)))) {
        throw new LeaseViolation('a follower never learns what is chosen');
      }
    },
  },

  /**
   * The membership changes twice. One of the removed nodes does not know this, and becomes leader in the first
   * configuration.
   */
  oldConfiguration: {
    voterCount: 5,
    attack: (siege, cast) => {
      const { world } = siege;
      const [leader, last, rival, third, removed] = cast as [
        LeaseNode,
        LeaseNode,
        LeaseNode,
        LeaseNode,
        LeaseNode,
      ];
      const outside = [rival, third, removed];
      const ids = cast.map(({ nodeId }) => nodeId);
      world.calm = true;
      const configured = (size: number): boolean =>
        leader.incarnation?.replica.view.configuration.members.length === size;
      const known = leader.incarnation?.replica.view.chosenUpTo ?? 0;
      world.links.lose(ofKind(outside, cast, 'AskForLearn'));
      // The rival accepts the first change, and the third node the second. Neither learns that anything was chosen.
      world.links.lose(
        ({ from, to, isPair, message }) =>
          from === leader.nodeId &&
          outside.some(({ nodeId }) => nodeId === to) &&
          !isPair &&
          !(to === rival.nodeId && 'chosenUpTo' in message && message.chosenUpTo === known) &&
          !(to === third.nodeId && message.kind === 'Accept' && message.chosenUpTo > known),
      );
      // The last supporter learns about the first change only.
      world.links.lose(
        ({ from, to, message }) =>
          from === leader.nodeId &&
          to === last.nodeId &&
          'chosenUpTo' in message &&
          message.chosenUpTo > known + 1,
      );
      world.reconfigure(leader, ids.slice(0, 4));
      if (!siege.waitFor(0.2, () => configured(4))) return;
      world.reconfigure(leader, ids.slice(0, 3));
      if (!siege.waitFor(0.2, () => configured(3))) return;
      for (const node of outside) siege.cutOff(leader, node);
      siege.wait(1.4);
      // The last supporter is bound and would refuse the rival. So it first hears from the rival when the rival leads.
      const unasked = world.links.lose(ofKind([rival], [last], 'PrepareDryRun', 'Prepare'));
      siege.press(1, [rival], () => rival.incarnation?.replica.view.role === 'leader');
      unasked();
      siege.wait(1);
    },
  },

  /**
   * The disk of a voter is replaced. The new configuration then has a quorum without any node that supports the leader.
   */
  rebinding: {
    voterCount: 3,
    attack: (siege, cast) => {
      const { world, random } = siege;
      const [former, last, leader] = cast as [LeaseNode, LeaseNode, LeaseNode];
      const known = former.incarnation?.replica.view.chosenUpTo ?? 0;
      const disk = `${last.nodeId}${random.below(1_000_000)}`.padStart(32, 'd');
      world.calm = true;
      siege.cutOff(former, leader);
      siege.wait(1.4);
      // The supporter accepts the change, but does not learn that it is chosen.
      const hears = world.links.lose(
        ({ from, to, message }) =>
          from === former.nodeId &&
          to === last.nodeId &&
          'chosenUpTo' in message &&
          message.chosenUpTo > known,
      );
      const ids = cast.map(({ nodeId }) => nodeId);
      world.reconfigure(former, ids, new Map([[last.nodeId, disk]]));
      if (!siege.waitFor(0.2, () => (former.incarnation?.replica.view.chosenUpTo ?? 0) > known)) return;
      siege.cutOff(former, last);
      siege.wait(1.3);
      // The next leader finds the change in phase 1. It does not receive the acceptance of what it proposes.
      world.links.lose(ofKind([last], [leader], 'AcceptReply'));
      siege.press(0.8, [leader], () => siege.leaders().includes(leader));
      siege.wait(0.05);
      siege.cutOff(leader, last);
      hears();
      world.crash(last);
      world.replaceDisk(last, disk);
      world.start(last);
      siege.join(former, last);
      siege.press(1, [former]);
    },
  },
} as const satisfies Readonly<Record<string, Nemesis>>;

export type NemesisName = keyof typeof nemeses;
