import type { GrafanaTheme2 } from '@grafana/data';
import type { Panel } from '@grafana/schema';
import { PanelChrome } from '@grafana/ui';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { loadMarks, type Mark } from './data/annotations.js';
import { type Context, loadPanelData, type PanelData } from './data/panel-data.js';
import { interpolate } from './data/variables.js';
import { messageOf, PanelBoundary } from './panel-boundary.js';
import { PANEL_TYPES } from './panels/panel-types.js';
import type { Progress } from './progress.js';

interface PanelFrameProps {
  readonly panel: Panel;
  readonly width: number;
  readonly height: number;
  readonly context: Context;
  readonly progress: Progress;
}

interface Loaded {
  readonly data?: PanelData;
  readonly marks: readonly Mark[];
  /** Why there is no data, or ''. */
  readonly error: string;
}

/** A panel in Grafana's frame: its data once it is loaded, or why there is none. */
export function PanelFrame({ panel, width, height, context, progress }: PanelFrameProps) {
  const element = useRef<HTMLDivElement>(null);
  const [loaded, setLoaded] = useState<Loaded>();
  const title = interpolate(panel.title ?? '', context.choice.inTitles);
  useEffect(() => {
    void load(panel, width, context).then(setLoaded);
  }, [panel, width, context]);
  // Runs after the panel was rendered with its data.
  useEffect(() => {
    if (!loaded || !element.current) return;
    const series = loaded.data?.frames.filter(({ length }) => length > 0).length ?? 0;
    progress.add(element.current, { title: panel.title ?? '', series, error: loaded.error });
  }, [loaded, progress, panel]);
  return (
    <div ref={element}>
      <PanelChrome
        description={panel.description}
        displayMode={panel.transparent ? 'transparent' : 'default'}
        height={height}
        padding={panel.type === 'stat' ? 'none' : 'md'}
        statusMessage={loaded?.error}
        title={title}
        titleItems={panel.timeFrom && <TimeShown text={`Last ${panel.timeFrom}`} theme={context.theme} />}
        width={width}
      >
        {(innerWidth, innerHeight) =>
          loaded && (
            <PanelBoundary onError={(error) => setLoaded({ marks: [], error })}>
              {content(panel, loaded, context.theme, { width: innerWidth, height: innerHeight })}
            </PanelBoundary>
          )
        }
      </PanelChrome>
    </div>
  );
}

async function load(panel: Panel, width: number, context: Context): Promise<Loaded> {
  if (!PANEL_TYPES[panel.type]) return { marks: [], error: `the preview cannot draw a "${panel.type}"` };
  try {
    const hasMarks = panel.type === 'timeseries' && !panel.timeFrom;
    const [data, marks] = await Promise.all([
      loadPanelData(panel, width, context),
      hasMarks ? loadMarks(context) : [],
    ]);
    return { data, marks, error: '' };
  } catch (error) {
    return { marks: [], error: messageOf(error) };
  }
}

function content(
  panel: Panel,
  { data, marks, error }: Loaded,
  theme: GrafanaTheme2,
  size: { width: number; height: number },
): ReactNode {
  const type = PANEL_TYPES[panel.type];
  if (!type || !data) return <Message text={error} theme={theme} />;
  if (data.frames.every(({ length }) => length === 0) && !type.drawsNoData)
    return <Message text={data.fieldConfig.defaults.noValue ?? 'No data'} theme={theme} />;
  return <type.Component data={data} marks={marks} panel={panel} theme={theme} {...size} />;
}

function Message({ text, theme }: { text: string; theme: GrafanaTheme2 }) {
  const { colors, typography } = theme;
  return (
    <div
      style={{
        display: 'grid',
        placeItems: 'center',
        height: '100%',
        textAlign: 'center',
        color: colors.text.secondary,
        fontSize: typography.size.lg,
      }}
    >
      {text}
    </div>
  );
}

function TimeShown({ text, theme }: { text: string; theme: GrafanaTheme2 }) {
  return <span style={{ color: theme.colors.text.link, fontSize: theme.typography.size.sm }}>{text}</span>;
}
