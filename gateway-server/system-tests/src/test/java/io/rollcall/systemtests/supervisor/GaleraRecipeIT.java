package io.rollcall.systemtests.supervisor;

class GaleraRecipeIT extends RecipeScenarios {
    @Override
    StockServer server() {
        return StockServer.GALERA;
    }
}
