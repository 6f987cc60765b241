<template>
  <a href="/member">This server's member</a>
</template>
