// Lists what is wrong with the page as it is drawn. Contrast is as WCAG 2 defines it.
(() => {
  const luminance = colour => colour.match(/[\d.]+/g).slice(0, 3)
    .map(v => v / 255).map(v => v <= .04045 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4)
    .reduce((sum, v, i) => sum + v * [.2126, .7152, .0722][i], .05);
  const ground = el => {
    const colour = getComputedStyle(el).backgroundColor;
    return colour === 'rgba(0, 0, 0, 0)' ? ground(el.parentElement) : colour;
  };
  const faults = [], labels = [], width = document.documentElement.clientWidth;
  if (document.documentElement.scrollWidth > width) faults.push('the page scrolls sideways');
  for (const el of document.body.querySelectorAll('*')) {
    const text = [...el.childNodes].some(n => n.nodeType === Node.TEXT_NODE && n.data.trim());
    const box = el.getBoundingClientRect(), style = getComputedStyle(el);
    if (!text && !el.matches('use, input') || !box.width || el.closest('.unseen')) continue;
    const fault = what => faults.push(`${what}: ${el.outerHTML.slice(0, 120)}`);
    const ratio = luminance(el instanceof SVGElement && style.fill.startsWith('rgb') ? style.fill : style.color) / luminance(ground(el));
    if (Math.max(ratio, 1 / ratio) < 4.5) fault(`contrast ${ratio}`);
    if (parseFloat(style.fontSize) < 13) fault(`type of ${style.fontSize}`);
    if (box.left < 0 || box.right > width) fault('cut off');
    if (!el.matches('text')) continue;
    if (labels.some(o => o.left < box.right && box.left < o.right && o.top < box.bottom && box.top < o.bottom)) fault('covers another label');
    labels.push(box);
  }
  return faults;
})()
