import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { LineView } from '../../model/views.ts';
import { useQuery } from '../lib/api.ts';
import { ToolRows, ToolText } from './diff.tsx';
import { Loaded } from './feedback.tsx';

const refreshMs = 2000;
/** A reader who is this close to the end, in pixels, follows the output. */
const endMargin = 40;
/** A browser slows down on more rows. */
const maxRows = 2000;

/** Includes an interrupted command, whose status is waiting but which has a problem. */
export const endedBadly = ({ hasToolOutput, badge, problem }: LineView): boolean =>
  hasToolOutput && (badge.tone === 'bad' || problem !== undefined);

/** A line's tool output, or why the viewer may not read it. It is loaded again when the line's state changes. */
export const LineOutput = ({ run, line }: { run: string; line: LineView }): VNode => (
  <Output
    key={`${line.line} ${line.badge.text} ${line.progress?.startedAt}`}
    run={run}
    line={line.line}
    state={line.progress ? 'running' : endedBadly(line) ? 'failed' : 'ended'}
  />
);

function Output({ run, line, state }: { run: string; line: string; state: 'running' | 'failed' | 'ended' }): VNode {
  const result = useQuery('tool-output', { run, line }, () => (state === 'running' ? refreshMs : undefined));
  return (
    <Loaded result={result}>
      {(text) => (state === 'ended' ? <ToolText text={text} /> : <OutputEnd line={line} text={text} />)}
    </Loaded>
  );
}

/** Keeps the end of the output in view, where the news and the errors are, unless the reader has scrolled up. */
function OutputEnd({ line, text }: { line: string; text: string }): VNode {
  const box = useRef<HTMLElement>(null);
  const follows = useRef(true);
  const top = useRef(0);
  // The plan's diff follows the output, and would hide the error.
  const [printed = '', ...diff] = text.split(/^(?=Planned changes:$)/m);
  const rows = printed.trim().split('\n');
  useLayoutEffect(() => {
    const element = box.current as HTMLElement;
    const follow = (): void => void (follows.current && element.scrollTo({ top: element.scrollHeight }));
    const resizes = new ResizeObserver(follow);
    resizes.observe(element);
    follow();
    return () => resizes.disconnect();
  }, [text]);
  function onScroll({ currentTarget: { scrollHeight, scrollTop, clientHeight } }: { currentTarget: HTMLElement }) {
    const isAtEnd = scrollHeight - scrollTop - clientHeight < endMargin;
    if (isAtEnd || scrollTop < top.current) follows.current = isAtEnd;
    top.current = scrollTop;
  }
  return (
    <>
      {rows.length > maxRows && <More summary="Earlier output" text={rows.slice(0, -maxRows).join('\n')} />}
      <section
        class="output-end"
        aria-label={`End of the output of ${line}`}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it.
        tabIndex={0}
        ref={box}
        onScroll={onScroll}
      >
        <ToolRows rows={rows.slice(-maxRows)} />
      </section>
      {diff.length > 0 && <More summary="Planned changes" text={diff.join('')} />}
    </>
  );
}

const More = ({ summary, text }: { summary: string; text: string }): VNode => (
  <details class="more-output">
    <summary class="padded">{summary}</summary>
    <ToolText text={text} />
  </details>
);
