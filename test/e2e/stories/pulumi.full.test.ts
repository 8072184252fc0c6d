import { describe } from 'vitest';
import { hasPulumi } from '../../support/installed-tools.ts';
import { playStories } from './play.ts';
import { playReviews } from './review.ts';

describe.skipIf(!hasPulumi()).concurrent('with Pulumi', () => playStories('pulumi'));
describe.skipIf(!hasPulumi())('with Pulumi and PostgreSQL', () => playReviews('pulumi'));
