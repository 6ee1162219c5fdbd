/**
 * The goals that one server has seen, so that a removal can supersede an addition. Goals are sent
 * to all voters, so the next leader has seen them too.
 */

/** What a server knows about one call. */
export interface SeenGoal {
  readonly name: string;
  /** For an addition: a removal of that name has come later. */
  isSuperseded: boolean;
  /** For a removal: it is complete, so a late copy of its request must not remove a new member. */
  isReached: boolean;
}

/** The oldest goal is forgotten when there are more. */
const MAX_GOALS = 1000;

export class SeenGoals {
  private readonly goals: Map<string, SeenGoal> = new Map();

  /** @param id identifies the call among those of all servers */
  see(id: string, name: string, isRemoval: boolean): SeenGoal {
    const known = this.goals.get(id);
    if (known !== undefined) return known;
    if (isRemoval) this.supersede(name);
    const seen = { name, isSuperseded: false, isReached: false };
    this.goals.set(id, seen);
    const [oldest = id] = this.goals.keys();
    if (this.goals.size > MAX_GOALS) this.goals.delete(oldest);
    return seen;
  }

  /** Supersedes all additions of this name so far. */
  supersede(name: string): void {
    for (const seen of this.goals.values()) seen.isSuperseded ||= seen.name === name;
  }
}
