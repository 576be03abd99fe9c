// A file chooser with data-fills only fills a text area. It has no name, so the browser does not submit it.
const MAX_BYTES = 6 << 20; // Larger files would not fit into the request, and would freeze the page.
const DER_SEQUENCE = 0x30;

async function textOf(file, pemType) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (!pemType || bytes[0] !== DER_SEQUENCE || bytes[1] <= 0x80) return new TextDecoder().decode(bytes);
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  return `-----BEGIN ${pemType}-----\n${base64.match(/.{1,64}/g).join('\n')}\n-----END ${pemType}-----\n`;
}

for (const chooser of document.querySelectorAll('input[data-fills]')) {
  const area = document.getElementById(chooser.dataset.fills);
  area.addEventListener('input', () => {
    chooser.value = '';
    chooser.setCustomValidity('');
  });
  chooser.addEventListener('change', async () => {
    const [file] = chooser.files;
    // An invalid chooser blocks the form. Otherwise, an empty text area would silently keep the stored file.
    chooser.setCustomValidity(file ? 'The file has not been read.' : '');
    if (!file) return;
    if (file.size === 0 || file.size > MAX_BYTES) {
      chooser.setCustomValidity(file.size === 0 ? 'The file is empty.' : 'The file is larger than 6 MiB.');
      chooser.reportValidity();
      return;
    }
    area.value = await textOf(file, chooser.dataset.pemType);
    chooser.setCustomValidity('');
  });
  chooser.hidden = false;
}
