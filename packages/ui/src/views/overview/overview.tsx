import { Ban, CalendarClock, CircleCheck, CircleDashed, EyeOff, type IconNode, Stethoscope, TriangleAlert } from 'lucide';
import { outage } from '../../api/live.ts';
import { remoteDatacenter } from '../../api/location.ts';
import { Icon } from '../../components/icon.tsx';
import { Page } from '../../components/page.tsx';
import { Time, type Tone, toneOf } from '../../components/values.tsx';
import { plural } from '../../text/format.ts';
import { type Coverage, type OverallStatus, overallStatusOf } from './assess.ts';
import { runDoctor, isRunning, useDoctor, useOverviewData } from './data.ts';
import { Tiles } from './tiles.tsx';
import { concernsOf, type Topic, TopicCard } from './topic-card.tsx';
import { deniedTopic, doctorTopic, expiryTopic, failingTopic } from './topics.tsx';

const HEADLINES: Readonly<Record<OverallStatus, readonly [tone: Tone, icon: IconNode, title: string, text: string]>> = {
  trouble: ['warn', TriangleAlert, 'Needs attention', ''],
  pending: ['plain', CircleDashed, 'Checking…', 'Not all answers have arrived.'],
  partial: ['plain', EyeOff, 'Not everything could be checked', 'Nothing is wrong in the part that was.'],
  well: ['good', CircleCheck, 'All is well', 'Nothing fails, is denied or expires soon.'],
};

type Topics = Readonly<Record<'failing' | 'denied' | 'expiry' | 'doctor', Topic>>;

export function OverviewPage() {
  const data = useOverviewData();
  // The servers' answer tells whether the token exists and has operator:read. Without a leader that answer takes seconds.
  const mayRunDoctor = data.autopilot.status !== 403 && (data.autopilot.status !== 0 || data.leader.value === '');
  const run = useDoctor(mayRunDoctor && remoteDatacenter.value === undefined);
  const topics: Topics = {
    failing: failingTopic(data),
    denied: deniedTopic(data),
    expiry: expiryTopic(data, run),
    doctor: doctorTopic(data, run),
  };
  const again = run && (
    <>
      <span class="aside">
        <Time at={run.startedAtMs} />
      </span>
      <button type="button" aria-disabled={isRunning(run)} onClick={() => isRunning(run) || void runDoctor()}>
        Check again
      </button>
    </>
  );
  const allPassed = `All ${plural(run?.report?.Checks.length ?? 0, 'check')} have passed.`;
  return (
    <Page title="Overview">
      <Headline topics={topics} />
      <Tiles of={data} />
      <div class="overview-topics">
        <div class="stack">
          <TopicCard title="Failing" icon={TriangleAlert} topic={topics.failing} calm="No server, node, service or edge fails." />
          <TopicCard title="Denied" icon={Ban} topic={topics.denied} calm="No call was denied in the last 5 minutes." />
        </div>
        <div class="stack">
          <TopicCard title="Expiry" icon={CalendarClock} topic={topics.expiry} calm="No certificate expires soon." />
          <TopicCard title="Doctor" icon={Stethoscope} topic={topics.doctor} calm={allPassed} actions={again} />
        </div>
      </div>
    </Page>
  );
}

function Headline({ topics }: { topics: Topics }) {
  const concerns = Object.values(topics).flatMap(concernsOf);
  const coverage: Coverage[] = Object.values(topics).flatMap((topic) => topic.coverage);
  if (outage.value !== undefined) coverage.push({ is: 'partial', reason: outage.value });
  const overall = overallStatusOf(concerns.length, coverage);
  const [tone, icon, title, text] = HEADLINES[overall];
  return (
    <div class={`overview-headline ${concerns.some(({ status }) => toneOf(status) === 'bad') ? 'bad' : tone}`} role="status">
      <Icon of={icon} />
      <div>
        <strong>{title}</strong>
        <div>{overall === 'trouble' ? countConcerns(topics) : text}</div>
      </div>
    </div>
  );
}

function countConcerns({ failing, denied, expiry, doctor }: Topics): string {
  const phrases: readonly (readonly [Topic, (count: number) => string])[] = [
    [failing, (count) => plural(count, 'fault')],
    [denied, (count) => `${plural(count, 'edge')} with denials`],
    [expiry, (count) => `${plural(count, 'certificate')} to renew`],
    [doctor, (count) => `${plural(count, 'finding')} of the doctor`],
  ];
  return phrases.flatMap(([topic, phrase]) => (concernsOf(topic).length > 0 ? phrase(concernsOf(topic).length) : [])).join(', ');
}
