<a href="/member" rel="external">This server's member</a>
