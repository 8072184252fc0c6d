import { describe } from 'vitest';
import { hasPulumi } from '../../support/installed-tools.ts';
import { playStories } from './play.ts';

describe.skipIf(!hasPulumi()).concurrent('with Pulumi', () => playStories('pulumi'));
