/** The screen of an open subject, with its panels, keys and buttons. */
import type { JSX } from 'preact';
import { useCallback, useMemo, useState } from 'preact/hooks';
import { positionsIn } from '../api/board.ts';
import type { Link } from '../api/link.ts';
import { keyOf, pathTo } from '../api/path.ts';
import type { About, Path, Rule, Session, Step, View } from '../api/types.ts';
import { sharedFragment, useAddress } from './address.ts';
import { BugBanner } from './bug.tsx';
import { Headline } from './failure.tsx';
import { GuidedBanner, isOnChapter } from './guided-story.tsx';
import { Initials } from './initials.tsx';
import { type Command, Help, useKeys } from './keys.tsx';
import { fingerprintOf, type Opened } from './open.ts';
import { Player, type Playing, usePlaying } from './player.tsx';
import { Properties } from './properties.tsx';
import { type Reported, withReported } from './reported.ts';
import { Search } from './search.tsx';
import { type Share, useShare } from './share.tsx';
import { type Explained, Source } from './source.tsx';
import { SpaceTime } from './space-time.tsx';
import { Stage } from './stage.tsx';
import { Steps } from './steps.tsx';
import { Toolbar } from './toolbar.tsx';
import { carried, START, type Travel, useTravel } from './trail.ts';
import { usualRun } from './usual-run.ts';
import { Variables } from './variables.tsx';
import { Why } from './why.tsx';

/** Steps that one random walk takes. */
const WALK = 10;

/** Who can take one of these steps. */
function enabledBy(steps: readonly Step[]): Explained['enabled'] {
  return {
    spec: steps.some(({ side }) => side !== 'code'),
    code: steps.some(({ side }) => side !== 'spec'),
  };
}

/**
 * The action in the source panel: the user's choice until the next step, or else the story's rule,
 * or else the last step.
 */
function useExplained(
  about: About,
  travel: Travel,
  rule: Reported['call'],
): readonly [Explained | undefined, (action: string, parameters: readonly string[]) => void] {
  const { trail, view, views } = travel;
  const [asked, setAsked] = useState<
    { readonly view: View; readonly explained: Explained } | undefined
  >();
  const inThisState = useCallback(
    (action: string, asked: readonly string[]): Explained => {
      // Without parameters: those of a step that can be taken, or else the first there are.
      const enabled = view.steps.find((step) => step.action === action)?.parameters;
      const parameters =
        asked.length > 0
          ? asked
          : (enabled ?? about.actions.find(({ name }) => name === action)?.parameters[0] ?? []);
      const steps = view.steps.filter(
        (step) => step.action === action && step.parameters.join() === parameters.join(),
      );
      return {
        action,
        parameters,
        path: pathTo(trail.path, trail.at),
        taken: false,
        enabled: enabledBy(steps),
      };
    },
    [about, view, trail],
  );
  const explain = useCallback(
    (action: string, parameters: readonly string[]) =>
      setAsked({ view, explained: inThisState(action, parameters) }),
    [view, inThisState],
  );
  const before = views[trail.at - 1];
  const last = before?.steps[trail.path.steps[trail.at - 1] ?? -1];
  const taken = useMemo((): Explained | undefined => {
    if (rule !== undefined) return inThisState(rule.action, rule.parameters);
    if (last === undefined || before === undefined) return undefined;
    return {
      action: last.action,
      parameters: last.parameters,
      path: before.path,
      taken: true,
      enabled: enabledBy([last]),
    };
  }, [last, before, rule, inThisState]);
  return [asked?.view === view ? asked.explained : taken, explain];
}

type Overlay = 'help' | 'search' | undefined;

interface Control {
  readonly chosen: number;
  readonly seed: number;
  readonly overlay: Overlay;
  setSeed(seed: number): void;
  setOverlay(overlay: Overlay): void;
  run(command: Command): void;
}

/** The commands of keys and buttons. */
function useControl(session: Session, travel: Travel, playing: Playing, { share }: Share): Control {
  const { trail, view } = travel;
  const [choice, setChoice] = useState<
    { readonly view: View; readonly step: number } | undefined
  >();
  const [seed, setSeed] = useState(1);
  const [overlay, setOverlay] = useState<Overlay>();
  const chosen = choice?.view === view ? choice.step : -1;
  const choose = (step: number): void =>
    setChoice({ view, step: Math.min(Math.max(step, 0), view.steps.length - 1) });
  const walk = async (): Promise<void> => {
    const path = await session.walk(pathTo(trail.path, trail.at), seed, WALK);
    if (path.steps.length === trail.at)
      return travel.say(
        view.steps.some(({ leavesBounds }) => leavesBounds)
          ? 'A walk stays within the bounds of the model, and every step from here leaves them.'
          : 'No step can be taken from here.',
      );
    travel.go({ ...trail, path, at: path.steps.length });
    setSeed(seed + 1);
  };
  const commands: Readonly<Record<Command, () => void>> = {
    play: playing.toggle,
    next: () => choose(chosen + 1),
    previous: () => choose(chosen - 1),
    take: () => chosen >= 0 && travel.take(chosen),
    back: () => travel.move(-1),
    forward: () => travel.move(1),
    first: () => travel.seek(0),
    last: () => travel.seek(trail.path.steps.length),
    walk: () => void walk().catch((error: unknown) => travel.say(String(error))),
    search: () => setOverlay('search'),
    share,
    help: () => setOverlay('help'),
  };
  return { chosen, seed, overlay, setSeed, setOverlay, run: (command) => commands[command]() };
}

interface PanelsProps {
  readonly session: Session;
  readonly travel: Travel;
  readonly chosen: number;
  /** Messages that are not in flight any more. */
  readonly gone: ReadonlySet<string>;
  /** Where a story ends: what decides. */
  readonly rule: Rule | undefined;
  readonly isCure: boolean;
  /** A story needs one panel: what the last step was, or what did not let it happen. */
  readonly isTold: boolean;
  /** The step that a link points at in this state. */
  readonly reported: Reported | undefined;
}

/** All that is known of the state. */
function Panels({
  session,
  travel,
  chosen,
  gone,
  rule,
  isCure,
  isTold,
  reported,
}: PanelsProps): JSX.Element {
  const { about } = session;
  const { trail, view, views } = travel;
  const rejected = about.recording && view.steps.find(({ side }) => side !== 'both');
  const pointed = isCure ? rule : (reported?.call ?? rejected);
  const [explained, explain] = useExplained(about, travel, pointed);
  const { scene } = view;
  const servers = useMemo(() => scene?.servers.map((s) => s.name) ?? [], [scene]);
  const begin = (initial: number): void => travel.go({ ...START, path: { initial, steps: [] } });
  const source = <Source session={session} explained={explained} rule={rule} onExplain={explain} />;
  const variables = <Variables view={view} before={views[trail.at - 1]} />;
  if (isTold)
    return (
      <div class="panels told">
        {scene === undefined && variables}
        {source}
      </div>
    );
  return (
    <div class="panels">
      <SpaceTime travel={travel} servers={servers} next={reported?.difference} />
      <Steps
        about={about}
        view={view}
        chosen={chosen}
        gone={gone}
        onTake={travel.take}
        onExplain={explain}
      >
        {trail.at === 0 && (
          <Initials session={session} chosen={trail.path.initial} onChoose={begin} />
        )}
      </Steps>
      {variables}
      <Properties view={view} />
      {source}
    </div>
  );
}

interface OverlaysProps extends Pick<PanelsProps, 'session' | 'travel'> {
  readonly control: Control;
}

function Overlays({ session, travel: { trail, go }, control }: OverlaysProps): JSX.Element | null {
  const [expression, setExpression] = useState<string | undefined>();
  const close = (): void => control.setOverlay(undefined);
  const show = (path: Path): void => {
    close();
    go({ ...trail, path, at: path.steps.length });
  };
  if (control.overlay === 'help') return <Help onClose={close} />;
  if (control.overlay === undefined) return null;
  return (
    <Search
      session={session}
      from={pathTo(trail.path, trail.at)}
      expression={expression}
      onExpression={setExpression}
      onFound={show}
      onClose={close}
    />
  );
}

interface Props {
  readonly opened: Opened;
  onFiles(files: readonly File[]): void;
}

export function Explorer({ opened, onFiles }: Props): JSX.Element {
  const { library, session, story, isCure, notice, bug } = opened;
  const { about } = session;
  const travel = useTravel(session, opened);
  const { trail, views } = travel;
  const reported = opened.reported?.path === keyOf(travel.view.path) ? opened.reported : undefined;
  const view = useMemo(() => withReported(travel.view, reported), [travel.view, reported]);
  const told = story === undefined ? undefined : `${story.id}${isCure ? '/cure' : ''}`;
  const line = about.recording === undefined ? undefined : trail.at;
  const link: Link = {
    subject: opened.subject,
    trail,
    line,
    group: opened.logs?.group,
    state: about.recording === undefined ? view.fingerprint : fingerprintOf(about.recording),
    story: told,
    difference: reported?.ofLink,
  };
  useAddress(link, travel.go);
  const share = useShare(() => sharedFragment(link, about.subject));
  const chapter = isCure ? story?.cure : story;
  const isTold = chapter === undefined ? bug !== undefined : isOnChapter(chapter, trail);
  const findRun = (): Promise<boolean> =>
    usualRun(session, trail.path).then(travel.extend, (error: unknown) => {
      travel.say(String(error));
      return false;
    });
  const playing = usePlaying(travel, isTold ? chapter : undefined, findRun);
  const control = useControl(session, travel, playing, share);
  useKeys(control.run);
  const [all, setAll] = useState(false);
  const problem = travel.problem ?? notice;
  const isBad = travel.problem === undefined && opened.isRefused === true;
  // The rule is marked at the end, and where the code breaks it.
  const isDecisive =
    trail.at === trail.path.steps.length || view.failure?.property === story?.cure.rule.action;
  const rule = isTold && isDecisive ? story?.cure.rule : undefined;
  const messages = carried(views, trail);
  const gone = new Set(
    messages.filter(({ copies }) => copies === 0).map(({ message }) => message.id),
  );
  const positions = useMemo(() => positionsIn([...views, view]), [views, view]);
  return (
    <div class="explorer" data-told={isTold && !all}>
      <Toolbar
        library={library}
        about={about}
        seed={control.seed}
        share={share}
        onSeed={control.setSeed}
        onCommand={control.run}
        onFiles={onFiles}
      />
      <main>
        {problem !== undefined && (
          <p class={isBad ? 'notice bad problem' : 'notice problem'} role="alert">
            {problem}
          </p>
        )}
        {bug !== undefined && <BugBanner bug={bug} travel={travel} all={all} onAll={setAll} />}
        {story !== undefined && (
          <GuidedBanner story={story} isCure={isCure} travel={travel} all={all} onAll={setAll} />
        )}
        <Headline
          view={view}
          cause={story === undefined ? view.cause : undefined}
          isBuiltIn={about.subject.kind === 'model'}
        />
        {view.scene !== undefined && (
          <Stage
            view={view}
            scene={view.scene}
            positions={positions}
            messages={messages}
            actor={views[trail.at - 1]?.steps[trail.path.steps[trail.at - 1] ?? -1]?.server}
            onTake={travel.take}
            onMark={about.recording === undefined ? travel.mark : undefined}
          />
        )}
        {story === undefined && <Why view={view} onSeek={travel.seek} />}
        <Panels
          session={session}
          travel={travel}
          chosen={control.chosen}
          gone={gone}
          rule={rule}
          isCure={isCure}
          isTold={isTold && !all}
          reported={reported}
        />
      </main>
      <Player
        travel={travel}
        recording={about.recording}
        playing={playing}
        onCommand={control.run}
      />
      <Overlays session={session} travel={travel} control={control} />
    </div>
  );
}
