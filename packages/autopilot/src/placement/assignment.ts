/**
 * Chooses nodes for groups. The result is optimal by three measures, of which an earlier one always counts more:
 *
 * 1. Each group is spread over the zones: the sum of the squares of its nodes per zone is least.
 * 2. The nodes are loaded evenly: the sum of the squares of their groups is least.
 * 3. The sum of the costs of all choices is least.
 *
 * This is a minimum-cost flow with convex costs, solved by successive shortest paths. A path gives a group one more
 * node, which may pass one of its groups on to another node, and so on. There are few nodes and many groups, so the
 * graph has only the nodes as vertices, and each edge stands for the group that is cheapest to pass along it.
 */

export interface Site {
  readonly nodeId: number;
  /** Absent: the node is a zone of its own. */
  readonly zone?: string | undefined;
}

export interface Demand {
  /** The nodes that the group keeps in any case. */
  readonly fixed: readonly number[];
  /** How many more it gets. At most as many as there are `costs`. */
  readonly count: number;
  /** The other nodes that it may get, each with its cost, an integer from 0. */
  readonly costs: ReadonlyMap<number, number>;
}

/** Returns the nodes of each demand, including the fixed ones, in ascending order. */
export const assign = (sites: readonly Site[], demands: readonly Demand[]): number[][] => {
  const flow = new Flow(sites, demands);
  for (const choice of flow.choices) for (let unit = 0; unit < choice.demand.count; unit++) flow.add(choice);
  return flow.choices.map(({ demand, taken }) =>
    [...demand.fixed, ...[...taken].map(({ nodeId }) => nodeId)].toSorted((a, b) => a - b),
  );
};

interface Vertex {
  readonly nodeId: number;
  readonly zone: string | number;
  load: number;
  readonly edges: Map<Vertex, Edge>;
}

/** What a demand has got so far. */
interface Choice {
  readonly demand: Demand;
  readonly taken: Set<Vertex>;
  readonly perZone: Map<string | number, number>;
}

/** The groups that one node could pass to another, by what that would cost. */
class Edge {
  cost = Infinity;
  readonly #byCost = new Map<number, Set<Choice>>();

  get cheapest(): Choice | undefined {
    return this.#byCost.get(this.cost)?.values().next().value;
  }

  add(cost: number, choice: Choice): void {
    this.#byCost.set(cost, (this.#byCost.get(cost) ?? new Set<Choice>()).add(choice));
    this.cost = Math.min(this.cost, cost);
  }

  delete(cost: number, choice: Choice): void {
    const alike = this.#byCost.get(cost);
    alike?.delete(choice);
    if (alike?.size !== 0) return;
    this.#byCost.delete(cost);
    this.cost = Math.min(...this.#byCost.keys());
  }
}

/** A path that ends at `to`. Its last step gives `to` to `choice`, in exchange for the end of `before`. */
interface Path {
  readonly to: Vertex;
  readonly cost: number;
  readonly choice: Choice;
  readonly before?: Path;
}

class Flow {
  readonly choices: readonly Choice[];
  readonly #vertices: readonly Vertex[];
  readonly #loadWeight: number;
  readonly #zoneWeight: number;

  constructor(sites: readonly Site[], demands: readonly Demand[]) {
    this.#vertices = sites.map(({ nodeId, zone }) => ({
      nodeId,
      zone: zone ?? nodeId,
      load: 0,
      edges: new Map(),
    }));
    for (const from of this.#vertices) for (const to of this.#vertices) from.edges.set(to, new Edge());
    this.choices = demands.map((demand) => {
      const choice: Choice = { demand, taken: new Set(), perZone: new Map() };
      for (const vertex of this.#vertices) if (demand.fixed.includes(vertex.nodeId)) count(choice, vertex, 1);
      return choice;
    });
    // An improvement visits each node at most once, so these weights exceed all that the lesser measures can gain.
    const costMax = demands.reduce((max, { costs }) => Math.max(max, ...costs.values()), 0);
    this.#loadWeight = sites.length * costMax + 1;
    this.#zoneWeight = this.#loadWeight * (demands.length + 1);
  }

  /** Gives the group one more node. */
  add(choice: Choice): void {
    for (let path = this.#shortestPath(choice); path !== undefined; path = path.before) {
      this.#list(path.choice, 'delete');
      if (path.before !== undefined) {
        path.choice.taken.delete(path.before.to);
        count(path.choice, path.before.to, -1);
      }
      path.choice.taken.add(path.to);
      count(path.choice, path.to, 1);
      this.#list(path.choice, 'add');
    }
  }

  /**
   * Bellman-Ford, round by round, so that it finds the path with the fewest edges among the cheapest. Only on such a
   * path do the costs add up if one group is passed along several of its edges.
   */
  #shortestPath(choice: Choice): Path | undefined {
    const best = new Map<Vertex, Path>();
    for (const to of this.#open(choice)) best.set(to, { to, cost: this.#cost(choice, to), choice });
    let shortest: Path | undefined;
    const total = ({ cost, to }: Path): number => cost + to.load * this.#loadWeight;
    for (let round = [...best.values()]; round.length > 0;) {
      const improved = new Map<Vertex, Path>();
      for (const before of round) {
        if (shortest === undefined || total(before) < total(shortest)) shortest = before;
        for (const [to, edge] of before.to.edges) {
          const cost = before.cost + edge.cost;
          if (cost >= (best.get(to)?.cost ?? Infinity)) continue;
          const path = { to, cost, choice: edge.cheapest!, before };
          best.set(to, path);
          improved.set(to, path);
        }
      }
      round = [...improved.values()];
    }
    return shortest;
  }

  /** Enters the exchanges that a group offers into the edges, or takes them out. */
  #list(choice: Choice, how: 'add' | 'delete'): void {
    const open = this.#open(choice);
    for (const from of choice.taken) {
      const saved = this.#cost(choice, from) - this.#zoneWeight;
      for (const to of open) {
        const cost = this.#cost(choice, to) - (to.zone === from.zone ? this.#zoneWeight : 0);
        from.edges.get(to)?.[how](cost - saved, choice);
      }
    }
  }

  #open({ demand, taken }: Choice): Vertex[] {
    return this.#vertices.filter((vertex) => demand.costs.has(vertex.nodeId) && !taken.has(vertex));
  }

  /** What it costs to add this node to those that the group has. */
  #cost({ demand, perZone }: Choice, { nodeId, zone }: Vertex): number {
    return (demand.costs.get(nodeId) ?? 0) + (perZone.get(zone) ?? 0) * this.#zoneWeight;
  }
}

const count = ({ perZone }: Choice, vertex: Vertex, change: number): void => {
  perZone.set(vertex.zone, (perZone.get(vertex.zone) ?? 0) + change);
  vertex.load += change;
};
