// A button at each command copies it, or selects it where the browser forbids that.
for (const code of document.querySelectorAll('.commands code')) {
  const button = Object.assign(document.createElement('button'), {textContent: 'Copy'})
  button.onclick = async () => {
    try {
      await navigator.clipboard.writeText(code.textContent)
      button.textContent = 'Copied'
    } catch {
      getSelection().selectAllChildren(code)
      button.textContent = 'Selected'
    }
  }
  button.onblur = () => { button.textContent = 'Copy' }
  code.after(button)
}
