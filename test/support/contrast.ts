/** Measures the contrast of a page's texts as WCAG 2 defines it. For pages that leave the background to the browser. */

import type { Page } from 'playwright-core';

/** The least ratio for normal text at level AA. */
const RATIO_MIN = 4.5;

const luminanceOf = (colour: string): number => {
  const [red = 0, green = 0, blue = 0] = (colour.match(/[\d.]+/g) ?? []).map((digits) => {
    const share = Number(digits) / 255;
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
};

const COLOURS = `(() => {
  const probe = document.body.appendChild(document.createElement('div'));
  probe.style.color = 'Canvas';
  const background = getComputedStyle(probe).color;
  probe.remove();
  const texts = Array.from(document.querySelectorAll('p, li, td, dd'), (each) => getComputedStyle(each).color);
  return [background, ...new Set(texts)];
})()`;

/** The colours of text that are too faint, in the light scheme or the dark one. */
export const lowContrasts = async (page: Page): Promise<string[]> => {
  const found: string[] = [];
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    const [background = '', ...colours] = await page.evaluate<string[]>(COLOURS);
    for (const colour of colours) {
      const [one, other] = [luminanceOf(colour) + 0.05, luminanceOf(background) + 0.05];
      if (Math.max(one / other, other / one) < RATIO_MIN) found.push(`${colour} on ${background}`);
    }
  }
  return found;
};
