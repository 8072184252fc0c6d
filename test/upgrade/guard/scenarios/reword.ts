/** Pass this file to `node --import` to change common words in all of the product's sentences, and the labels of its buttons and checkboxes. */
import { registerHooks } from 'node:module';

const product = ['shared/', 'functions/'].map((folder) => new URL(`../../../../${folder}`, import.meta.url).href);

const reversed = (word: string): string => [...word].reverse().join('');

/** Sentences keep their length, because GitHub and Slack limit it. */
const reworded = (source: string): string =>
  source
    .replace(/(?<= )(the|was|were|cannot|not|no|has|and)(?= [a-z`$])|(?<=['`])(The|This|Run|No)(?= )/g, reversed)
    .replace(/(?<=label: '|`\*\*)(Approve|Reject|Reconcile|Hold|Lift hold|Apply|Repair)\b/g, 'Do $1');

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!url.endsWith('.ts') || !product.some((folder) => url.startsWith(folder))) return loaded;
    return { ...loaded, source: reworded(String(loaded.source)) };
  },
});
